package io.fluxkeeper.server.client;

import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.OutputMeter;
import io.fluxkeeper.server.front.UnreadResponses;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts a connection's bytes that the socket has not accepted yet. They wait in RSocket's unbounded queue
 * (rsocket-java issues 514 and 752) or in Netty's outbound buffer. This handler counts a frame until the frame leaves
 * RSocket's queue, and relies on the {@link OutputMeter} after that.
 *
 * <p>Watch items are counted as soon as the replica emits them, before they are encoded. The replica reads the change
 * log faster than an event loop encodes items, so uncounted items would pile up. Each queued frame counts an extra
 * {@link #FRAME_OVERHEAD_BYTES}, because a megabyte of small frames takes several megabytes of memory.
 */
final class UnsentBytes extends ChannelDuplexHandler {
    /** The approximate memory that a queued frame uses in addition to its content, for buffers and queue slots. */
    static final int FRAME_OVERHEAD_BYTES = 1024;

    /** Receives notifications when a connection's unsent bytes cross a threshold. */
    interface Watermarks {
        /**
         * Called when the connection becomes congested or stops being congested. Runs on the event loop or on the
         * replica thread.
         */
        void congested(boolean congested);

        /** Called on the event loop when the unsent bytes exceed the connection's hard limit. */
        void overflow(long unsentBytes);
    }

    final OutputMeter meter;

    private final Channel channel;
    private final int framingBytes;
    private final ClientLimits limits;
    private final Watermarks watermarks;

    /** Bytes passed to RSocket that have not reached this handler yet. Frames may be passed from any thread. */
    private final AtomicLong queued = new AtomicLong();

    /**
     * Whether streams are paused. Both the event loop and the replica thread change this flag. They change and report
     * it under this object's lock, so that the reports stay in order.
     */
    private volatile boolean congested;

    /** Whether the backlog is so large that new requests are rejected. Confined to the event loop. */
    private boolean full;

    /** Whether a marker written by {@link #watchForDrain} is pending. Confined to the event loop. */
    private boolean drainWatchPending;

    /** Reports sent watch items to the replica; null before the SETUP. */
    private @Nullable SentItemsReporter items;

    /**
     * Creates the counter of one connection.
     *
     * @param framingBytes the size of the transport's prefix before each frame
     */
    UnsentBytes(Channel channel, int framingBytes, ClientLimits limits, UnreadResponses total, Watermarks watermarks) {
        this.channel = channel;
        this.framingBytes = framingBytes;
        this.limits = limits;
        this.watermarks = watermarks;
        this.meter = OutputMeter.install(channel, FRAME_OVERHEAD_BYTES, total);
        // Clamp at 0, because a closing ERROR frame is written without having been counted.
        meter.includeUpstream(() -> Math.max(0, queued.get()));
    }

    void reportTo(SentItemsReporter reporter) {
        items = reporter;
    }

    /** Counts a frame before it is passed to RSocket. Thread-safe. */
    void queue(int frameBytes) {
        queued.addAndGet(frameBytes + FRAME_OVERHEAD_BYTES);
        if (channel.eventLoop().inEventLoop()) {
            checkWatermarks();
        }
    }

    /**
     * Adds watch items to the count of unsent bytes as soon as the replica emits them. Called on the replica thread.
     */
    void emitted(long bytes) {
        if (queued.addAndGet(bytes) > limits.streamBytesHigh() && !congested) {
            setCongested(true);
        }
    }

    /**
     * Subtracts encoded watch items from the unsent bytes, because their frames are now counted instead. Called on the
     * event loop.
     */
    void encoded(long bytes) {
        queued.addAndGet(-bytes);
        checkWatermarks();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
        int bytes = message instanceof ByteBuf buffer
                ? buffer.readableBytes()
                : message instanceof ByteBufHolder holder ? holder.content().readableBytes() : framingBytes;
        super.write(context, message, promise);
        queued.addAndGet(framingBytes - bytes - FRAME_OVERHEAD_BYTES);
        checkWatermarks();
        watchForDrain(context);
    }

    /**
     * Arranges for the watermarks to be checked again when the queued data has been sent. To detect that moment, this
     * method queues an empty buffer as a marker. Netty's writability event is not enough: this class counts more
     * overhead per frame than Netty does, so many small frames can pause the streams without ever making the channel
     * unwritable.
     */
    private void watchForDrain(ChannelHandlerContext context) {
        if (!drainWatchPending && (congested || full || items != null && items.isWaiting())) {
            drainWatchPending = true;
            context.write(Unpooled.EMPTY_BUFFER).addListener(left -> {
                drainWatchPending = false;
                checkWatermarks();
                // Keep watching while Netty has unsent data. If its buffer is empty, the next write() resumes watching.
                if (meter.isSocketFull()) {
                    watchForDrain(context);
                    context.flush();
                }
            });
        }
    }

    /**
     * Checks whether the connection is still congested. Netty reports the channel as writable when its buffer falls
     * below 32 KiB. That is far below this class's watermarks, so the congestion may have ended.
     */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        checkWatermarks();
        context.fireChannelWritabilityChanged();
    }

    /** Whether the backlog is large enough to pause streams. */
    boolean isCongested() {
        return congested;
    }

    /** Whether the backlog is large enough to reject requests. */
    boolean isFull() {
        return full;
    }

    private void checkWatermarks() {
        long unsent = meter.backlog();
        if (items != null) {
            items.update(unsent);
        }
        if (unsent > limits.unsentBytesMax()) {
            watermarks.overflow(unsent);
        }
        full = isAbove(unsent, limits.unsentBytesHigh(), full);
        boolean now = isAbove(unsent, limits.streamBytesHigh(), congested);
        if (now != congested) {
            setCongested(now);
        }
    }

    /**
     * Whether the backlog counts as above the watermark. Once the backlog has exceeded the watermark, the result stays
     * true until the backlog falls to half the watermark (hysteresis).
     */
    private static boolean isAbove(long unsent, int high, boolean was) {
        return unsent > (was ? high / 2 : high);
    }

    private synchronized void setCongested(boolean now) {
        if (now != congested) {
            congested = now;
            watermarks.congested(now);
        }
    }
}
