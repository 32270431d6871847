package io.fluxkeeper.server.front;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.concurrent.Future;
import io.netty.util.internal.PlatformDependent;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The last-resort limit on output that clients have not read, across all connections. Large responses and watch items
 * stay well below this limit, because the replica produces them only as fast as clients read. Errors, small responses
 * and keep-alives have no such back-pressure, so they can pile up. When the limit is reached, this class closes the
 * connection whose client has gone longest without reading. Used by all event loops.
 */
public final class UnreadResponses {
    /**
     * A connection's backlog is rounded down to a multiple of this size. A client that reads promptly then has a
     * backlog of zero, so its connection never updates the shared counter.
     */
    private static final int STEP_BYTES = 4 << 10;

    /**
     * How often a connection's backlog is sampled. Sampling is needed because Netty does not report write progress on a
     * socket.
     */
    static final long SAMPLE_MILLIS = 100;

    /** The memory that a queued frame needs besides its content: its objects, and the smallest pooled buffer. */
    private static final int FRAME_OVERHEAD_BYTES = 512;

    /**
     * The backlog overhead above which a connection with a full socket switches to unpooled buffers ({@link
     * BacklogBuffers}). The overhead is the backlog's memory minus the bytes in Netty's outbound buffer. It takes a few
     * dozen frames to reach this limit, so a backlog of a few large responses stays pooled.
     */
    private static final int POOLED_BYTES_MAX = 16 << 10;

    private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(UnreadResponses.class), Level.WARN);
    private final long max;
    private final AtomicLong bytes = new AtomicLong();

    /** A logical clock that timestamps each connection's last observed read progress. */
    private final AtomicLong sequence = new AtomicLong();

    private final Set<Meter> backlogged = ConcurrentHashMap.newKeySet();

    UnreadResponses(long max) {
        this.max = max;
    }

    /** Creates an instance whose limit is a quarter of direct memory, where responses are queued. */
    static UnreadResponses ofThisJvm() {
        long memory = Math.min(
                PlatformDependent.maxDirectMemory(), MemoryBudgets.ofThisJvm().heap());
        return new UnreadResponses(Math.max(32 << 20, memory / 4));
    }

    public long counted() {
        return bytes.get();
    }

    /** The memory of the frames that Netty has not written to the socket yet. */
    public static long pendingIn(Channel channel) {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer(); // null once the channel is closed
        return pending == null ? 0 : pending.totalPendingWriteBytes() + (long) pending.size() * FRAME_OVERHEAD_BYTES;
    }

    /**
     * Starts counting the channel's unread output against the limit.
     *
     * @param backlog supplies the memory of all unsent output of the channel; called on the channel's event loop
     */
    public void monitor(Channel channel, LongSupplier backlog) {
        channel.pipeline().addFirst(new Meter(channel, backlog));
    }

    /**
     * Closes connections until the total backlog is within the limit. If only one connection has a backlog, it stays
     * open, because the per-connection limits already bound its memory.
     */
    private synchronized void evictUntilWithinLimit() {
        while (bytes.get() > max && backlogged.size() > 1) {
            backlogged.stream()
                    .min(Comparator.comparingLong(meter -> meter.lastRead))
                    .ifPresent(Meter::evict);
        }
    }

    private final class Meter extends ChannelDuplexHandler {
        private final Channel channel;
        private final LongSupplier backlog;
        private final ByteBufAllocator pool;

        /**
         * The bytes that this connection currently counts against the limit. Changed under this object's lock, because
         * another event loop may evict the connection.
         */
        private volatile long charged;

        private boolean ended;
        private volatile long lastRead;
        private boolean sampling;

        /**
         * The identity hash of the first queued frame when the backlog was last sampled. If a different frame is first
         * at the next sample, the client is reading.
         */
        private int headIdentity;

        /** How many bytes of the first queued frame had been sent when the backlog was last sampled. */
        private long headProgress;

        Meter(Channel channel, LongSupplier backlog) {
            this.channel = channel;
            this.backlog = backlog;
            this.pool = channel.alloc();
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
            end();
            context.fireChannelInactive();
        }

        private void sample() {
            ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
            long now = pending == null || pending.isEmpty() ? 0 : backlog.getAsLong() / STEP_BYTES * STEP_BYTES;
            long before = charged;
            if (pending != null && now > 0) {
                noteProgress(pending, before == 0);
                sampleLater();
                if (now - pending.totalPendingWriteBytes() > POOLED_BYTES_MAX) {
                    channel.config().setAllocator(BacklogBuffers.UNPOOLED);
                }
            } else if (before > 0) {
                channel.config().setAllocator(pool);
            }
            if (now != before) {
                charge(now);
            }
            if (now > before && bytes.get() > max) {
                evictUntilWithinLimit();
            }
        }

        private void noteProgress(ChannelOutboundBuffer pending, boolean backlogBegins) {
            int identity = System.identityHashCode(pending.current());
            if (backlogBegins || identity != headIdentity || pending.currentProgress() != headProgress) {
                headIdentity = identity;
                headProgress = pending.currentProgress();
                lastRead = sequence.incrementAndGet();
            }
        }

        private void sampleLater() {
            if (!sampling) {
                sampling = true;
                Future<?> unused = channel.eventLoop()
                        .schedule(
                                () -> {
                                    sampling = false;
                                    sample();
                                },
                                SAMPLE_MILLIS,
                                TimeUnit.MILLISECONDS);
            }
        }

        private synchronized void charge(long now) {
            if (ended) {
                return;
            }
            bytes.addAndGet(now - charged);
            charged = now;
            if (now == 0) {
                backlogged.remove(this);
            } else {
                backlogged.add(this);
            }
        }

        private synchronized void end() {
            charge(0);
            ended = true;
        }

        /**
         * Closes the connection; may run on any event loop. The client is sent no reason, because that message would
         * queue behind the unread output.
         */
        private void evict() {
            log.log("Closing the connection of " + channel.remoteAddress() + ": the client has not read " + charged
                    + " bytes, and the unread responses of all clients exceed " + max + " bytes");
            end();
            channel.eventLoop().execute(() -> {
                ChannelFuture unused = channel.close();
            });
        }
    }
}
