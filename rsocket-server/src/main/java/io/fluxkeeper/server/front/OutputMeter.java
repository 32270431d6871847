package io.fluxkeeper.server.front;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Measures one connection's output, in either protocol: its backlog, and for how long the client has not read. The
 * budgets decide from these readings, and close slow readers with {@link #evict}. Confined to the connection's event
 * loop, except where noted.
 */
public final class OutputMeter extends ChannelDuplexHandler {
    /** How often a backlog is sampled, because Netty does not report write progress on a socket. */
    static final long SAMPLE_MILLIS = 100;

    /** How much a client with a backlog must read to count as making progress. */
    static final int PROGRESS_BYTES_MIN = 32 << 10;

    /** A client that has made no progress for this long would not see a last message. */
    private static final Duration DEAF = Duration.ofSeconds(1);

    /**
     * The backlog overhead above which a connection with a full socket switches to unpooled buffers ({@link
     * BacklogBuffers}). The overhead is the backlog's memory minus the bytes in Netty's outbound buffer. It takes a few
     * dozen frames to reach this limit, so a backlog of a few large responses stays pooled.
     */
    private static final int POOLED_BYTES_MAX = 16 << 10;

    /** Told of each timed sample, while the socket is full and once afterwards. */
    public interface Listener {
        /** @param progressed whether the client has made progress since the last call */
        void sampled(boolean progressed);
    }

    private final Channel channel;
    private final int frameOverheadBytes;
    private final ByteBufAllocator pool;
    private final UnreadResponses.Account account;
    private final AtomicBoolean evicted = new AtomicBoolean();

    private LongSupplier queuedUpstream = () -> 0;
    private Listener listener = progressed -> {};

    private long written;
    private long sentAtLastProgress;
    private boolean backlogged;
    private boolean progressed;
    private boolean sampling;

    /** Counted in samples, so that a pause of this process is not held against the client. */
    private volatile int samplesWithoutProgress;

    private OutputMeter(Channel channel, int frameOverheadBytes, UnreadResponses total) {
        this.channel = channel;
        this.frameOverheadBytes = frameOverheadBytes;
        this.pool = channel.alloc();
        this.account = total.new Account(this::evict, channel.remoteAddress());
    }

    /**
     * Starts measuring the channel, and counts its backlog against the total.
     *
     * @param frameOverheadBytes the memory that a queued frame needs besides its content
     */
    public static OutputMeter install(Channel channel, int frameOverheadBytes, UnreadResponses total) {
        OutputMeter meter = new OutputMeter(channel, frameOverheadBytes, total);
        channel.pipeline().addFirst(meter);
        return meter;
    }

    /** Adds the output that waits in the protocol's own queue to the backlog. */
    public void includeUpstream(LongSupplier bytes) {
        queuedUpstream = bytes;
    }

    public void setListener(Listener next) {
        listener = next;
    }

    /** The memory of all unsent output. */
    public long backlog() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer(); // null once the channel is closed
        return queuedUpstream.getAsLong()
                + (pending == null ? 0 : pending.totalPendingWriteBytes() + (long) pending.size() * frameOverheadBytes);
    }

    /** The bytes that Netty has not written to the socket yet. */
    public long pendingBytes() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return pending == null ? 0 : pending.totalPendingWriteBytes();
    }

    /** Whether flushed output is waiting for the socket. */
    public boolean isSocketFull() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return pending != null && !pending.isEmpty();
    }

    /** Whether the client has had a backlog for this long without making progress. Thread-safe. */
    public boolean isStalledFor(Duration time) {
        return samplesWithoutProgress * SAMPLE_MILLIS >= time.toMillis();
    }

    /** Evicts the client of a closing connection if it has stopped reading, since others may need the memory. */
    public void evictIfDeaf(String reason) {
        if (isStalledFor(DEAF)) {
            evict(reason);
        }
    }

    /** Closes the connection at once. The reason is only logged: it would queue behind the backlog. Thread-safe. */
    public void evict(String reason) {
        if (evicted.compareAndSet(false, true)) {
            account.evicted(reason);
            channel.eventLoop().execute(() -> {
                ChannelFuture _ = channel.close();
            });
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        written += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        ChannelFuture _ = context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        sample();
    }

    /** Also samples after reads, because a read may produce error responses that RSocket queues without a flush. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        sample();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        account.close();
        context.fireChannelInactive();
    }

    private void sample() {
        if (isSocketFull()) {
            long sent =
                    written - pendingBytes() + channel.unsafe().outboundBuffer().currentProgress();
            if (!backlogged || sent - sentAtLastProgress >= PROGRESS_BYTES_MIN) {
                progressed |= backlogged;
                sentAtLastProgress = sent;
                samplesWithoutProgress = 0;
                account.progressed();
            }
            backlogged = true;
            long backlog = backlog();
            if (backlog - pendingBytes() > POOLED_BYTES_MAX) {
                channel.config().setAllocator(BacklogBuffers.UNPOOLED);
            }
            sampleLater();
            account.charge(backlog);
        } else if (backlogged) {
            backlogged = false;
            progressed = true;
            samplesWithoutProgress = 0;
            channel.config().setAllocator(pool);
            account.charge(0);
        }
    }

    private void sampleLater() {
        if (!sampling) {
            sampling = true;
            Future<?> _ = channel.eventLoop().schedule(this::sampleOnTimer, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void sampleOnTimer() {
        sampling = false;
        samplesWithoutProgress = backlogged ? samplesWithoutProgress + 1 : 0;
        sample();
        boolean reading = progressed;
        progressed = false;
        listener.sampled(reading);
    }
}
