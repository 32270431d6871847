package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.PeerMessage.Lane;
import io.fluxkeeper.core.replica.contract.PeerFrameCodec;
import io.fluxkeeper.core.replica.contract.ReplicaEffect.SendFrame;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.link.LiveConnection;
import io.fluxkeeper.server.loop.Mailbox;
import io.fluxkeeper.server.tls.HandshakeFailures;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.DecoderException;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * One connection to another peer. It runs on one event loop, which also encodes and decodes messages. The replica
 * thread only queues frames, and wakes the loop once for many frames.
 *
 * <p>States: connecting, open (both {@link LaneStream}s have exchanged their hello frames), up (numbered by the
 * {@link PeerSlot}), closed. Any error closes the link permanently.
 */
final class PeerLink implements LiveConnection.Listener {
    /** The largest payload that is sent or accepted. The transport's limit adds room for RSocket's header. */
    static final int PAYLOAD_BYTES_MAX = 2 << 20;

    static final int TRANSPORT_FRAME_MAX = PAYLOAD_BYTES_MAX + 1024;

    /**
     * Once this many bytes are encoded, they are sent at once. Merging them with the next message would copy them
     * again.
     */
    private static final int SEND_AT_ONCE_BYTES = 256 << 10;

    /** The services that all links of this process share. */
    record Shared(
            PeerFrameCodec codec,
            Mailbox mailbox,
            PeerLinksConfig.Bounds bounds,
            SnapshotSender snapshotSender,
            BlobTransfer values,
            LinkRequests repair,
            LinkRequests relays,
            VersionCheck versions) {}

    private final Shared shared;
    private final PeerSlot slot;
    private final EventLoop loop;
    private final long incarnation;
    private final String remote;
    private final Consumer<String> whenClosed;

    private final Sinks.Empty<Void> onClosed = Sinks.empty();

    // These fields pass work from the replica thread to the event loop.
    private final Queue<SendFrame> inbox = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inboxFrames = new AtomicInteger();
    private final AtomicInteger handledLogFrames = new AtomicInteger();
    private final AtomicInteger wakeups = new AtomicInteger();
    /** The link's number, or 0 until the link is up. Written under the {@link PeerSlot}'s lock. */
    private volatile long number;
    /**
     * The other peer's versions, known once both lanes are open. Volatile, because the {@link PeerSlot} may read them
     * on another event loop.
     */
    private volatile PeerVersions remoteVersions = PeerVersions.FIRST;
    /** Whether the link is closed. Also read by the replica thread, so that it can drop frames for a closed link. */
    private volatile boolean closed;

    // Confined to the event loop.
    private final BinaryWriter scratch = new BinaryWriter(4096);
    private byte[] frame = new byte[4096];
    private @Nullable RSocket rsocket;
    private volatile @Nullable String tlsRefusal;
    private @Nullable LaneStream logLane;
    private @Nullable LaneStream liveLane;

    /**
     * Creates a link in the connecting state.
     *
     * @param whenClosed called once with the close reason, on the event loop, after the {@link PeerSlot} has been
     *     notified
     */
    PeerLink(
            Shared shared,
            PeerSlot slot,
            EventLoop loop,
            long incarnation,
            String remote,
            Consumer<String> whenClosed) {
        this.shared = shared;
        this.slot = slot;
        this.loop = loop;
        this.incarnation = incarnation;
        this.remote = remote;
        this.whenClosed = whenClosed;
    }

    long number() {
        return number;
    }

    /** The incarnation of the remote process, or 0 if this side dialled. */
    long incarnation() {
        return incarnation;
    }

    /** The remote address as a phrase for messages (" at ADDRESS"), or empty if this side dialled. */
    String remote() {
        return remote;
    }

    PeerVersions remoteVersions() {
        return remoteVersions;
    }

    /** The supported versions that this peer announces in the first (hello) frame of each {@link LaneStream}. */
    PeerVersions localVersions() {
        return shared.versions.ours();
    }

    /** Records the other peer's versions, and closes the link if they are incompatible. */
    void onRemoteVersions(PeerVersions versions) {
        remoteVersions = versions;
        String refusal = shared.versions.rejectionReason(slot.peer().value(), versions);
        if (refusal != null) {
            close(refusal);
        }
    }

    EventLoop loop() {
        return loop;
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Starts the link on the side that accepted the connection. The dialling peer will open the two message streams
     * (lanes).
     */
    void accept(RSocket requester) {
        rsocket = requester;
        requester.onClose().subscribe(nothing -> {}, error -> close(reasonOf(error)), () -> close("connection closed"));
    }

    /** Starts the link on the dialling side by opening both lanes. */
    void dial(RSocket requester) {
        if (closed) {
            requester.dispose();
            return;
        }
        accept(requester);
        for (Lane lane : Lane.values()) {
            LaneStream stream = new LaneStream(this, lane, null);
            requester.requestChannel(stream.outgoing()).subscribe(stream);
        }
    }

    /** Called on a keep-alive timeout: the other process, its host or the network has failed. */
    @Override
    public void onTimeout(String why) {
        close(why);
    }

    /** Called when the other peer's first (hello) frame has arrived on the stream. */
    void opened(LaneStream stream) {
        boolean isLog = stream.lane() == Lane.LOG;
        if (closed || (isLog ? logLane : liveLane) != null) {
            close("peer protocol violation: the same message stream was opened twice");
            return;
        }
        if (isLog) {
            logLane = stream;
        } else {
            liveLane = stream;
        }
        if (logLane != null && liveLane != null) {
            // Notify the PeerSlot before replying to the last hello. The reply tells the other peer that the link is
            // up, so it must not be sent if the PeerSlot rejects the link.
            slot.established(this);
        }
        stream.flush();
    }

    /**
     * Whether both lanes are open, so the link is either up or waiting for an older link to close. Call on the event
     * loop.
     */
    boolean isOpen() {
        return logLane != null && liveLane != null;
    }

    /** Marks the link as up. Called by the {@link PeerSlot}, on any event loop. */
    void up(long linkNumber) {
        number = linkNumber;
    }

    /** Lets the other peer send. Call once the mailbox has the link's {@code LinkUp}. */
    void startReceiving() {
        onLoop(() -> {
            if (!closed && logLane != null && liveLane != null) {
                logLane.request(LaneStream.LOG_PREFETCH);
                liveLane.request(LaneStream.LIVE_PREFETCH);
            }
        });
    }

    /** Queues the frame for sending. Called on the replica thread. */
    void send(SendFrame frame) {
        if (closed) {
            return;
        }
        if (inboxFrames.incrementAndGet() > shared.bounds.unencodedFramesMax()) {
            close("more than " + shared.bounds.unencodedFramesMax()
                    + " frames are waiting to be encoded for the other peer");
            return;
        }
        inbox.add(frame);
        wake();
    }

    /**
     * Runs {@link #drain} on the event loop, unless a drain is already pending or running. If the replica shares that
     * loop, the drain runs at once, so that the frames leave before the replica's next batch. Thread-safe.
     */
    private void wake() {
        if (wakeups.getAndIncrement() == 0) {
            onLoop(this::drain);
        }
    }

    private void drain() {
        int seen = wakeups.get();
        do {
            sendQueued();
            returnCredit();
            seen = wakeups.addAndGet(-seen);
        } while (seen != 0);
    }

    private void returnCredit() {
        if (handledLogFrames.get() >= LaneStream.LOG_PREFETCH / 2 && !closed && logLane != null) {
            // Grant flow-control credit for all handled frames. The replica wakes this event loop only when the count
            // is exactly LOG_CREDIT_DUE, so credit that is held back now might never be granted.
            logLane.request(handledLogFrames.getAndSet(0));
        }
    }

    private void sendQueued() {
        for (SendFrame frame = inbox.poll(); frame != null; frame = inbox.poll()) {
            inboxFrames.decrementAndGet();
            LaneStream stream = frame.lane() == Lane.LOG ? logLane : liveLane;
            if (!closed && stream != null) {
                encode(frame.messages(), stream);
            }
        }
        if (!closed && logLane != null && liveLane != null) {
            logLane.flush();
            liveLane.flush();
            checkQueues(logLane, liveLane);
        }
    }

    private void encode(List<PeerMessage> messages, LaneStream stream) {
        scratch.clear();
        for (PeerMessage message : messages) {
            int before = scratch.size();
            try {
                shared.codec.write(message, scratch);
            } catch (RuntimeException unknown) {
                close("a peer message cannot be encoded: " + unknown.getMessage());
                return;
            }
            if (scratch.size() - before > LongMessages.BYTES_MAX) {
                close("a message of " + (scratch.size() - before) + " bytes exceeds the maximum message size of "
                        + LongMessages.BYTES_MAX + " bytes between peers");
                return;
            }
            if (scratch.size() > LaneStream.FRAME_BYTES && before > 0) {
                queuePrefix(before, stream);
            }
            if (scratch.size() >= SEND_AT_ONCE_BYTES) {
                queuePrefix(scratch.size(), stream);
                stream.flush();
            }
        }
        if (scratch.size() > 0) {
            stream.offer(scratch.array(), scratch.size());
        }
        scratch.clear(2 * PAYLOAD_BYTES_MAX);
    }

    /** Queues the first {@code size} bytes of the scratch buffer and keeps the rest. */
    private void queuePrefix(int size, LaneStream stream) {
        stream.offer(scratch.array(), size);
        scratch.removeFirst(size);
    }

    private void checkQueues(LaneStream log, LaneStream live) {
        long logBytes = log.queuedBytes();
        long liveBytes = live.queuedBytes();
        slot.metrics().queued(logBytes + liveBytes);
        if (log.queueExceeds(shared.bounds.logQueueBytesMax())) {
            close(logBytes + " bytes of log replication messages are queued; the peer is not reading them");
        } else if (live.queueExceeds(shared.bounds.liveQueueBytesMax())) {
            close(liveBytes
                    + " bytes of control messages and forwarded requests are queued; the peer is not reading them");
        }
    }

    void countSent(int bytes) {
        slot.metrics().sent(bytes);
    }

    /**
     * Decodes a frame and passes its messages to the replica. Not called for hello frames. LinkDown may overtake
     * queued messages, which the replica then ignores.
     */
    void received(LaneStream stream, BinaryReader in) {
        if (closed) {
            return;
        }
        slot.metrics().received(in.remaining());
        List<ReplicaInput> inputs = new ArrayList<>();
        for (PeerMessage message : shared.codec.read(in)) {
            if (message.lane() != stream.lane()) {
                close("peer protocol violation: a message for the " + message.lane() + " stream arrived on the "
                        + stream.lane() + " stream");
                return;
            }
            inputs.add(new ReplicaInput.Consensus(new Input.Received(slot.peer(), number, message)));
        }
        if (stream.lane() == Lane.LOG) {
            shared.mailbox.log(inputs, this::handled);
        } else {
            deliverLive(stream, inputs);
        }
    }

    /** Called on the replica thread when it has handled a log frame. */
    private void handled() {
        if (handledLogFrames.incrementAndGet() == LaneStream.LOG_CREDIT_DUE) {
            wake();
        }
    }

    private void deliverLive(LaneStream stream, List<ReplicaInput> inputs) {
        for (ReplicaInput input : inputs) {
            if (!shared.mailbox.live(input)) {
                close("this peer is overloaded: its queue of incoming peer messages is full");
                return;
            }
        }
        stream.liveFrameHandled();
    }

    /** Closes the link permanently. Thread-safe and idempotent; only the first reason is reported. */
    void close(String reason) {
        onLoop(() -> {
            if (closed) {
                return;
            }
            closed = true;
            slot.onLinkClosed(this, reason);
            if (rsocket != null) {
                rsocket.dispose();
            }
            inbox.clear();
            discard(logLane);
            discard(liveLane);
            whenClosed.accept(reason);
            onClosed.tryEmitEmpty();
        });
    }

    private static void discard(@Nullable LaneStream stream) {
        if (stream != null) {
            stream.discard();
        }
    }

    /** Completes when the link is closed. */
    Mono<Void> onClosed() {
        return onClosed.asMono();
    }

    /** Handles the other peer's requests on this connection. */
    RSocket responder(boolean dialled) {
        return new RSocket() {
            @Override
            public Flux<Payload> requestChannel(Publisher<Payload> payloads) {
                if (dialled) {
                    return Flux.error(new IllegalStateException(
                            "only the peer that opened the connection may open message streams on it"));
                }
                return Flux.from(new LaneStream(PeerLink.this, null, payloads).outgoing());
            }

            @Override
            public Flux<Payload> requestStream(Payload payload) {
                boolean isBlobRequest = BlobTransfer.isRequest(payload);
                boolean isRepairRequest = shared.repair.isRequest(payload);
                boolean isRelayed = shared.relays.isRequest(payload);
                BinaryReader request = copyAndRelease(payload);
                if (isRepairRequest) {
                    return shared.repair.respond(request);
                }
                if (isRelayed) {
                    return shared.relays.respond(request);
                }
                return isBlobRequest ? shared.values.send(request) : shared.snapshotSender.fetch(number, request);
            }

            @Override
            public Mono<Void> metadataPush(Payload payload) {
                payload.release();
                return Mono.empty();
            }
        };
    }

    /**
     * Returns the RSocket for requests to the other peer, or null until the connection is established. Call on the
     * event loop.
     */
    @Nullable RSocket requester() {
        return rsocket;
    }

    /** Runs the task on the event loop, inline if already on it. The task is dropped if the loop has shut down. */
    void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            onLoopLater(task);
        }
    }

    /** Queues the task on the event loop. The task is dropped if the loop has shut down. */
    void onLoopLater(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException shutDown) {
            // The process is stopping, so there is no one to notify.
            inbox.clear();
        }
    }

    /** Copies the payload's data and returns a reader for the copy, so that the payload can be released. */
    static BinaryReader reader(Payload payload) {
        ByteBuf data = payload.sliceData();
        byte[] copy = new byte[data.readableBytes()];
        data.readBytes(copy);
        return new BinaryReader(copy);
    }

    /**
     * Like {@link #reader}, but copies into a reused buffer that is valid until the next frame. Allocating a large
     * array per frame would put heavy pressure on the garbage collector.
     */
    BinaryReader frameReader(Payload payload) {
        ByteBuf data = payload.sliceData();
        int size = data.readableBytes();
        if (frame.length < size) {
            frame = new byte[Math.max(size, Math.min(2 * frame.length, PAYLOAD_BYTES_MAX))];
        }
        data.readBytes(frame, 0, size);
        return new BinaryReader(frame, 0, size);
    }

    /**
     * Records the reason if the other peer rejected the TLS handshake. In TLS 1.3, the alert that rejects a dialler's
     * certificate arrives after the dialler has finished its handshake, so it is reported as an invalid frame.
     */
    @Override
    public void onInvalidFrame(DecoderException why) {
        if (HandshakeFailures.reason(why) != null) {
            tlsRefusal = reasonOf(why);
        }
    }

    /**
     * Returns why the other peer rejected the TLS handshake, or null if no rejection is known. Netty reports the reason
     * only after closing the connection.
     */
    @Nullable String tlsRefusal() {
        return tlsRefusal;
    }

    static String reasonOf(Throwable error) {
        String refusal = HandshakeFailures.reason(error);
        if (refusal != null) {
            return "TLS handshake failed: " + refusal;
        }
        // "Disposed" is RSocket's message for a closed connection.
        if (error instanceof ClosedChannelException || "Disposed".equals(error.getMessage())) {
            return "connection closed";
        }
        String message = error.getMessage();
        return message == null || message.isEmpty() ? error.getClass().getSimpleName() : message;
    }

    static BinaryReader copyAndRelease(Payload payload) {
        try {
            return reader(payload);
        } finally {
            payload.release();
        }
    }
}
