package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.PeerMessage.Lane;
import io.fluxkeeper.link.DemandLimit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.rsocket.Payload;
import io.rsocket.util.ByteBufPayload;
import io.rsocket.util.DefaultPayload;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;

/**
 * One lane of a link: an ordered, bidirectional message stream, implemented as an RSocket request-channel. RSocket
 * opens a channel only when the first frame is sent, so each side starts with a hello frame that names the lane.
 *
 * <p>Confined to the link's event loop. When the connection fails, RSocket may call this class on other threads. Those
 * calls are safe, because they only close the link, and closing is thread-safe.
 */
final class LaneStream implements CoreSubscriber<Payload> {
    /**
     * The number of frames that the other peer may send ahead on the log lane, which carries replication. The number is
     * low because these frames may be large. Once the receiver has handled half that many, it grants more credit
     * along with the next frame that it sends.
     */
    static final int LOG_PREFETCH = 4;

    /**
     * After this many handled frames, the receiver grants credit even if it has nothing else to send. A separate credit
     * frame costs a system call and wakes the other peer. The threshold is therefore above the two frames of a single
     * write: its proposal and its commit.
     */
    static final int LOG_CREDIT_DUE = LOG_PREFETCH - 1;

    /**
     * The number of frames that the other peer may send ahead on the live lane, which carries small frames such as
     * pings and votes. The receiver grants more credit only once it has handled half that many, because a credit frame
     * after every frame would double the traffic on an idle link.
     */
    static final int LIVE_PREFETCH = 16;

    /**
     * Queued frames are merged up to this size, which leaves room for RSocket's header in the largest buffer that Netty
     * pools. A frame is larger only if it holds a single larger message.
     */
    static final int FRAME_BYTES = (1 << 20) - 64;

    /**
     * The link is closed if the other peer requests more frames than this. A correct peer never requests more than
     * LIVE_PREFETCH frames plus the hello frame.
     */
    private static final int DEMAND_MAX = 4 * LIVE_PREFETCH;

    private static final int HELLO_MAGIC = 0x464b4c41;

    private final PeerLink link;
    private final Outgoing outgoing = new Outgoing();
    private final DemandLimit limit = new DemandLimit();
    private final LongMessages longMessages = new LongMessages();
    private final @Nullable Publisher<Payload> incoming;
    private @Nullable Lane lane;
    private boolean helloReceived;
    private @Nullable Subscription subscription;
    /** The number of live-lane frames that this side has handled since it last granted credit to the sender. */
    private int handled;

    /**
     * Creates one end of a lane.
     *
     * @param lane null on the accepting side, which learns the lane from the dialler's hello
     * @param incoming on the accepting side, the inbound frames; this stream subscribes to them when RSocket subscribes
     *     to the outbound frames. Null on the dialling side
     */
    LaneStream(PeerLink link, @Nullable Lane lane, @Nullable Publisher<Payload> incoming) {
        this.link = link;
        this.lane = lane;
        this.incoming = incoming;
    }

    /** The frames for RSocket to send. Supports one subscriber. */
    Publisher<Payload> outgoing() {
        return outgoing;
    }

    /** Returns this stream's lane. On the accepting side, returns null until the dialler's hello frame has arrived. */
    @Nullable Lane lane() {
        return lane;
    }

    /** Bytes that are queued until the other side grants credit. */
    long queuedBytes() {
        return outgoing.queuedBytes;
    }

    /**
     * Queues the encoded messages in the first {@code size} bytes of the array. If they fit, the messages are appended
     * to the last queued frame. That saves credit, because flow control counts frames and not bytes.
     */
    void offer(byte[] messages, int size) {
        if (size > PeerLink.PAYLOAD_BYTES_MAX) {
            offerInParts(messages, size);
            return;
        }
        ByteBuf last = outgoing.waiting.peekLast();
        if (last == null || LongMessages.isPart(last) || last.readableBytes() + size > FRAME_BYTES) {
            last = ByteBufAllocator.DEFAULT.directBuffer(size);
            outgoing.waiting.addLast(last);
        }
        last.writeBytes(messages, 0, size);
        outgoing.queuedBytes += size;
    }

    private void offerInParts(byte[] message, int size) {
        for (ByteBuf part : LongMessages.partsOf(message, size)) {
            outgoing.waiting.addLast(part);
            outgoing.queuedBytes += part.readableBytes();
        }
    }

    /**
     * Whether more than {@code bytesMax} bytes are queued, not counting multi-frame messages ({@link LongMessages}).
     * Replication may send a single message that is larger than its whole flow-control window, and that message must
     * not close the link. The exemption is limited to twice the maximum message size.
     */
    boolean queueExceeds(long bytesMax) {
        if (outgoing.queuedBytes <= bytesMax) {
            return false;
        }
        long partBytes = outgoing.waiting.stream()
                .filter(LongMessages::isPart)
                .mapToLong(ByteBuf::readableBytes)
                .sum();
        return outgoing.queuedBytes - Math.min(partBytes, 2L * LongMessages.BYTES_MAX) > bytesMax;
    }

    /** Releases the queued frames after the link has closed. */
    void discard() {
        outgoing.waiting.forEach(ByteBuf::release);
        outgoing.waiting.clear();
        outgoing.queuedBytes = 0;
    }

    /** Sends as many frames as the other side has requested. */
    void flush() {
        outgoing.flush();
    }

    /** Grants the other side credit for more frames. */
    void request(int frames) {
        if (!limit.admits(frames)) {
            link.close(DemandLimit.REACHED);
        } else if (subscription != null) {
            subscription.request(frames);
        }
    }

    /** Counts a handled frame of the live lane, and replenishes the sender's credit once half is used. */
    void liveFrameHandled() {
        handled++;
        if (handled == LIVE_PREFETCH / 2) {
            handled = 0;
            request(LIVE_PREFETCH / 2);
        }
    }

    @Override
    public void onSubscribe(Subscription s) {
        subscription = s;
        request(1);
    }

    @Override
    public void onNext(Payload payload) {
        try {
            BinaryReader in = link.frameReader(payload);
            if (helloReceived) {
                link.received(this, longMessages.messagesOf(in));
            } else {
                readHello(in, payload);
            }
        } catch (RuntimeException broken) {
            link.close("the peer sent a malformed frame: " + broken.getMessage());
        } finally {
            payload.release();
        }
    }

    private void readHello(BinaryReader in, Payload hello) {
        Lane named = in.readInt() == HELLO_MAGIC ? laneOf(in.readByte()) : null;
        in.requireEnd();
        if (named == null || lane != null && lane != named) {
            link.close("peer protocol violation: a message stream must start with its hello frame");
            return;
        }
        if (lane != null) { // The dialling side learns the other peer's versions from this hello.
            link.onRemoteVersions(PeerVersions.of(hello));
        }
        lane = named;
        helloReceived = true;
        link.opened(this);
    }

    private static @Nullable Lane laneOf(int ordinal) {
        return ordinal < Lane.values().length ? Lane.values()[ordinal] : null;
    }

    @Override
    public void onError(Throwable error) {
        link.close(PeerLink.reasonOf(error));
    }

    @Override
    public void onComplete() {
        link.close("the other peer closed a message stream of the link");
    }

    /** The sending half. Encoded frames are queued here until the other side requests them. */
    private final class Outgoing implements Publisher<Payload>, Subscription {
        private final Deque<ByteBuf> waiting = new ArrayDeque<>();
        private long queuedBytes;
        private @Nullable Subscriber<? super Payload> subscriber;
        private long demand;
        private boolean helloSent;
        private boolean flushing;

        @Override
        public void subscribe(Subscriber<? super Payload> s) {
            subscriber = s;
            s.onSubscribe(this);
            if (incoming != null) {
                incoming.subscribe(LaneStream.this);
            }
        }

        @Override
        public void request(long n) {
            link.onLoop(() -> {
                demand += n;
                if (demand < 0 || demand > DEMAND_MAX) {
                    link.close("the peer requested " + demand + " frames at once; the limit is " + DEMAND_MAX);
                    return;
                }
                flush();
            });
        }

        @Override
        public void cancel() {
            // RSocket cancels the sending half before it reports the cause to the receiving half. Delay the close, so
            // that the link is closed with that cause and not with this generic reason.
            link.onLoopLater(
                    () -> link.onLoopLater(() -> link.close("the other peer cancelled a message stream of the link")));
        }

        private void flush() {
            Subscriber<? super Payload> to = subscriber;
            if (flushing || to == null) {
                return;
            }
            flushing = true;
            while (demand > 0 && !link.isClosed()) {
                Payload next = helloSent ? nextFrame() : hello();
                if (next == null) {
                    break;
                }
                demand--;
                link.countSent(next.sliceData().readableBytes());
                to.onNext(next);
            }
            flushing = false;
        }

        private @Nullable Payload nextFrame() {
            ByteBuf first = waiting.pollFirst();
            if (first == null) {
                return null;
            }
            queuedBytes -= first.readableBytes();
            return ByteBufPayload.create(first);
        }

        /**
         * Returns the hello frame, or null while the lane is unknown. The accepting side learns the lane from the
         * dialler's hello.
         */
        private @Nullable Payload hello() {
            Lane named = lane;
            if (named == null) {
                return null;
            }
            helloSent = true;
            byte[] hello = new BinaryWriter(16)
                    .writeInt(HELLO_MAGIC)
                    .writeByte(named.ordinal())
                    .toByteArray();
            return DefaultPayload.create(hello, link.localVersions().toBytes());
        }
    }
}
