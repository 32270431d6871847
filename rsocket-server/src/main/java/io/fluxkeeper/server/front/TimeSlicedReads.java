package io.fluxkeeper.server.front;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Limits how long an event loop reads from one connection before it turns to the next. Netty limits only the number of
 * bytes, which does not bound the time: rejecting a megabyte of tiny malformed requests takes seconds. This class
 * measures how long the previous read took per byte, and sizes the next read to fit in one time slice.
 */
public final class TimeSlicedReads extends AdaptiveRecvByteBufAllocator {
    static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    static final int READ_BYTES_MIN = 512;

    /** The maximum number of consecutive reads from one connection. The value is Netty's default for sockets. */
    private static final int READS_PER_TURN_MAX = 16;

    private final LongSupplier nanoTime;

    private IntSupplier readBytesMax = () -> Integer.MAX_VALUE;

    /** Applies to a new connection, before anything is read. */
    public static void install(Channel channel) {
        channel.config().setRecvByteBufAllocator(new TimeSlicedReads(System::nanoTime));
    }

    TimeSlicedReads(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        maxMessagesPerRead(READS_PER_TURN_MAX);
    }

    /** Also limits each read to what the connection has memory for. */
    void limitBy(IntSupplier bytes) {
        readBytesMax = bytes;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new Slice((ExtendedHandle) super.newHandle());
    }

    private final class Slice extends RecvByteBufAllocator.DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;
        private long sliceStartNanos;
        private long readStartNanos;
        private int affordableBytes = Integer.MAX_VALUE;

        Slice(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public void reset(ChannelConfig config) {
            super.reset(config);
            sliceStartNanos = nanoTime.getAsLong();
            readStartNanos = sliceStartNanos;
        }

        @Override
        public int guess() {
            return Math.min(super.guess(), Math.min(affordableBytes, readBytesMax.getAsInt()));
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(guess());
        }

        @Override
        public boolean continueReading() {
            return hasTimeLeft() && adaptive.continueReading();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return hasTimeLeft() && adaptive.continueReading(maybeMoreData);
        }

        /**
         * Sizes the next read, and returns whether the time slice has time left. Called after the pipeline has handled
         * the previous read.
         */
        private boolean hasTimeLeft() {
            long now = nanoTime.getAsLong();
            long affordable = lastBytesRead() * SLICE_NANOS / Math.max(1, now - readStartNanos);
            affordableBytes = (int) Math.min(Integer.MAX_VALUE, Math.max(READ_BYTES_MIN, affordable));
            readStartNanos = now;
            return now - sliceStartNanos < SLICE_NANOS;
        }
    }
}
