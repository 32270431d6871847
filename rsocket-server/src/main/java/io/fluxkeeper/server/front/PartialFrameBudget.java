package io.fluxkeeper.server.front;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundInvoker;
import io.netty.handler.ssl.SslHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Limits the memory used by the partly received frames of all connections. When memory runs out, the connection with
 * the oldest incomplete frame is closed, so clients that never finish their frames cannot harm other clients. Making
 * connections wait for memory instead could deadlock: incomplete frames could hold all the memory, and each would need
 * more to complete. Used by all event loops.
 */
public final class PartialFrameBudget {
    private final long max;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong lastFrameNumber = new AtomicLong();

    /** The connections with incomplete frames, oldest first. */
    private final ConcurrentSkipListMap<Long, FrameAccount> unfinished = new ConcurrentSkipListMap<>();

    public PartialFrameBudget(long max) {
        this.max = max;
    }

    /** The total bytes buffered for the incomplete frames of all connections. */
    public long counted() {
        return bytes.get();
    }

    private void evictUntilWithinLimit() {
        while (bytes.get() > max) {
            Map.Entry<Long, FrameAccount> oldest = unfinished.pollFirstEntry();
            if (oldest == null) {
                return;
            }
            oldest.getValue().requestEviction(oldest.getKey());
        }
    }

    /**
     * Tracks the memory of one connection's incomplete frame. Confined to the connection's event loop unless noted
     * otherwise.
     */
    public final class FrameAccount {
        private final Channel channel;
        private final Consumer<String> close;

        /**
         * The bytes buffered for the incomplete frame. Written on the event loop, and read by other loops that need to
         * free memory.
         */
        private volatile long held;

        /** The sequence number of the incomplete frame, or 0 if there is none. */
        private long frame;

        private boolean closed;

        /**
         * Creates the account of a new connection.
         *
         * @param close closes the connection and sends the client the reason
         */
        public FrameAccount(Channel channel, Consumer<String> close) {
            this.channel = channel;
            this.close = close;
        }

        /**
         * Updates this connection's usage, and evicts connections if the budget is exceeded.
         *
         * @param now the bytes buffered for an incomplete frame, or 0 if there is none
         */
        public void setBuffered(long now) {
            long before = held;
            held = now;
            bytes.addAndGet(now - before);
            if (now == 0) {
                finished();
            } else if (frame == 0) {
                frame = lastFrameNumber.incrementAndGet();
                unfinished.put(frame, this);
            }
            if (now > before) {
                PartialFrameBudget.this.evictUntilWithinLimit();
            }
        }

        /** Marks the current frame as complete. Any further bytes belong to the next frame. */
        public void finished() {
            if (frame != 0) {
                unfinished.remove(frame);
                frame = 0;
            }
        }

        /** Closes the connection. Further input is discarded. */
        public void close(String why) {
            closed = true;
            close.accept(why);
        }

        /** Whether the connection was closed because of an incomplete frame. */
        public boolean isClosed() {
            return closed;
        }

        /** Makes the connection's decoder process its buffered bytes, although no new input has arrived. */
        public void runDecoder() {
            // Start after the TLS handler, which would not pass an empty read on.
            ChannelInboundInvoker tls = channel.pipeline().context(SslHandler.class);
            (tls == null ? channel.pipeline() : tls).fireChannelRead(Unpooled.EMPTY_BUFFER);
        }

        /** Evicts this connection to free memory. May be called from another connection's event loop. */
        private void requestEviction(long frameNumber) {
            if (channel.eventLoop().inEventLoop()) {
                evict(frameNumber);
                return;
            }
            long leaving = held;
            // Count the memory as freed now, so that no other connection is evicted while this task is queued.
            bytes.addAndGet(-leaving);
            channel.eventLoop().execute(() -> {
                evict(frameNumber);
                bytes.addAndGet(leaving);
            });
        }

        private void evict(long frameNumber) {
            if (frame == frameNumber) {
                // Close the connection only if the same frame is still incomplete.
                close("this peer is out of memory for incomplete frames, and this connection's frame is the oldest");
                runDecoder(); // lets the decoder discard its buffer
            }
        }
    }
}
