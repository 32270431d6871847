package io.fluxkeeper.server.front;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundInvoker;
import io.netty.handler.ssl.SslHandler;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory used by the partly received frames of all connections. Used by all event loops.
 *
 * <p>Frames are charged as their bytes arrive, so a length that is merely announced costs nothing. Beyond a share of the
 * budget, memory is scarce: a large frame may grow only when its whole length is reserved. A reserved frame needs no
 * more memory to complete, so waiting cannot deadlock.
 *
 * <p><b>A slow frame never holds memory that a fast one needs.</b> A frame that keeps the peer waiting is demoted: it
 * gives up its reservation, and its bytes no longer make memory scarce for the fast frames. Slow frames wait only for
 * each other, and their connections are the first to be closed if the budget overflows.
 */
public final class PartialFrameBudget {
    /** A frame of at most this size never waits. */
    public static final int SMALL_FRAME_BYTES = 8 << 10;

    /** The size of a read without a reservation while memory is scarce. A waiting connection holds that much. */
    private static final int SCARCE_READ_BYTES = 2 << 10;

    /** What one read can complete in the TLS handler, beyond its own size. */
    private static final int TLS_RECORD_BYTES = 16 << 10;

    /** How often a large frame's progress is sampled. Counting samples keeps a pause of this process from counting. */
    private static final long SAMPLE_MILLIS = 100;

    /** A frame is slow if it takes this many samples for one of its {@link #PROGRESS_STEPS}. */
    private static final int SLOW_SAMPLES = 3;

    /** A sender that takes this many samples for one step has stalled, and is closed if slow frames wait. */
    private static final int STALL_SAMPLES = 20;

    /** Progress is measured in fractions of the frame, so that a trickle cannot hold a reservation for long. */
    private static final int PROGRESS_STEPS = 8;

    private static final String REMEDY =
            " (unfinishedBytesMax). Check the client and its network, or give this peer a larger heap";

    /** The reading side of a connection. */
    public interface Input {
        /** Stops or resumes reading. It may be called again with the same value. */
        void setPaused(boolean paused);

        /** Whether the peer is not reading or not consuming the frame, for a reason that the client cannot help. */
        boolean isHeldByPeer();
    }

    private final long max;
    private final Lane fast;
    private final Lane slow;
    private final LimitLog log = new LimitLog();

    /** The memory of connections that other event loops are about to close. */
    private final AtomicLong evicting = new AtomicLong();

    private final AtomicLong lastFrameNumber = new AtomicLong();

    /** The connections with incomplete frames, oldest first. */
    private final ConcurrentSkipListMap<Long, FrameAccount> unfinished = new ConcurrentSkipListMap<>();

    public PartialFrameBudget(long max) {
        this.max = max;
        long quarter = Math.max(1, max / 4);
        this.fast = new Lane(max / 8 * 3, new FrameReservations(quarter, max / 16));
        this.slow = new Lane(quarter, new FrameReservations(quarter, 0));
    }

    /** The total bytes buffered or reserved for the incomplete frames of all connections. */
    public long counted() {
        return fast.counted() + slow.counted() - evicting.get();
    }

    private void evictUntilWithinLimit() {
        evictOldest(account -> account.isSlow() && account.held > 0);
        evictOldest(account -> account.isSlow() || account.held > 0);
    }

    private void evictOldest(Predicate<FrameAccount> evictable) {
        Iterator<Map.Entry<Long, FrameAccount>> oldestFirst =
                unfinished.entrySet().iterator();
        while (counted() > max && oldestFirst.hasNext()) {
            Map.Entry<Long, FrameAccount> oldest = oldestFirst.next();
            if (evictable.test(oldest.getValue()) && unfinished.remove(oldest.getKey()) != null) {
                oldest.getValue().requestEviction(oldest.getKey());
            }
        }
    }

    /** The memory of either the fast or the slow frames. */
    private static final class Lane {
        /** The buffered bytes that no reservation covers. */
        final AtomicLong unreserved = new AtomicLong();

        final FrameReservations reservations;
        private final long unreservedMax;

        Lane(long unreservedMax, FrameReservations reservations) {
            this.unreservedMax = unreservedMax;
            this.reservations = reservations;
        }

        boolean isScarceWith(long moreBytes) {
            return unreserved.get() + moreBytes > unreservedMax;
        }

        long counted() {
            return unreserved.get() + reservations.granted();
        }
    }

    /**
     * Tracks the memory of one connection's incomplete frame. Confined to the connection's event loop unless noted
     * otherwise.
     */
    public final class FrameAccount {
        private final Channel channel;
        private final Consumer<String> close;
        private Input input;

        private Runnable onPause = () -> {};

        // These three are also read by other loops that need to free memory.
        private volatile Lane lane = fast;
        private volatile FrameReservations.@Nullable Reservation reservation;

        /** This connection's part of {@link Lane#unreserved}. */
        private volatile long held;

        private long bufferBytes;
        private int frameBytes;
        private int receivedBytes;

        /** The sequence number of the incomplete frame, or 0 if there is none. */
        private long frame;

        private boolean paused;
        private boolean largeFrame;
        private boolean sampling;
        private int receivedAtLastProgress;
        private int samplesWithoutProgress;

        /** The samples at which the peer was waiting for the frame's bytes. */
        private int samplesRead;

        /** The same count for the connection's last large frame, which predicts how long the next one will keep its memory. */
        private int samplesOfLastFrame;

        /** Whether the frame has had its second chance: one pause, such as a garbage collection, proves nothing. */
        private boolean forgiven;

        private boolean closed;

        /**
         * Creates the account of a new connection.
         *
         * @param close closes the connection and sends the client the reason
         */
        public FrameAccount(Channel channel, Consumer<String> close) {
            this.channel = channel;
            this.close = close;
            this.input = new ReadPause(channel);
            if (channel.config().getRecvByteBufAllocator() instanceof TimeSlicedReads reads) {
                reads.limitBy(this::readBytesMax);
            }
        }

        /** Sets the input of a connection that also pauses reading for other reasons. */
        public void readBy(Input own) {
            input = own;
        }

        /** Sets the action that runs when reading is paused for lack of memory. */
        public void onPause(Runnable action) {
            onPause = action;
        }

        /**
         * Moves the buffer's content to a smaller one if memory is scarce, because the start of a frame may lie in the
         * large buffer of the previous frame.
         *
         * @return the new buffer, which the decoder must read as its next input; or null if nothing was moved
         */
        public @Nullable ByteBuf compact(ByteBuf buffer) {
            int bytes = buffer.readableBytes();
            boolean wasteful = bytes > 0 && buffer.capacity() > 2L * bytes + SCARCE_READ_BYTES;
            return wasteful && grantedBytes() == 0 && lane.isScarceWith(buffer.capacity() - held)
                    ? channel.alloc().buffer(bytes).writeBytes(buffer)
                    : null;
        }

        /**
         * Updates this connection's usage after a read, and pauses reading if the frame has to wait.
         *
         * @param buffer the memory that holds the incomplete frame, or 0 if there is none
         * @param length the size of the whole frame, or 0 if it is not known yet
         * @param received the bytes that have arrived
         */
        public void setBuffered(long buffer, int length, int received) {
            if (buffer == 0 && bufferBytes == 0) {
                return;
            }
            if (received > receivedBytes && !forgiven && isSlow()) {
                forgiven = true;
                samplesWithoutProgress = 0;
                moveTo(fast);
            }
            boolean grown = buffer > bufferBytes;
            bufferBytes = buffer;
            frameBytes = length;
            receivedBytes = received;
            if (buffer == 0) {
                finished();
            } else if (frame == 0) {
                frame = lastFrameNumber.incrementAndGet();
                unfinished.put(frame, this);
            }
            if (isLarge()) {
                largeFrame = true;
                sampleLater();
                if (reservation == null
                        && received < length
                        && lane.isScarceWith(buffer - held)
                        && (grown || isFull())) {
                    reserve();
                }
            }
            settle();
        }

        /** Whether the next read may enlarge the buffer. Until then the frame is read on, which shows whether it is slow. */
        private boolean isFull() {
            int decrypted = channel.pipeline().get(SslHandler.class) == null ? 0 : TLS_RECORD_BYTES;
            return receivedBytes + SCARCE_READ_BYTES + decrypted > bufferBytes;
        }

        private void reserve() {
            // A waiting frame cannot be observed, so one that has been slow so far must not wait among the fast ones.
            if (!isSlow() && (long) receivedBytes * PROGRESS_STEPS * SLOW_SAMPLES < (long) frameBytes * samplesRead) {
                forgiven = true;
                moveTo(slow);
                if (!slow.isScarceWith(bufferBytes - held)) {
                    return;
                }
            }
            int capacity = channel.alloc().calculateNewCapacity(frameBytes + SCARCE_READ_BYTES, Integer.MAX_VALUE);
            long samplesLeft =
                    isSlow() ? (long) samplesRead * (frameBytes - receivedBytes) / receivedBytes : samplesOfLastFrame;
            reservation = lane.reservations.request(samplesLeft, frame, capacity, this::onGranted);
        }

        private boolean isLarge() {
            return frame != 0 && frameBytes > SMALL_FRAME_BYTES && !closed;
        }

        private boolean isSlow() {
            return lane.equals(slow);
        }

        /** Gives up the reservation, and charges the frame's bytes to the other lane. */
        private void moveTo(Lane other) {
            releaseReservation();
            lane.unreserved.addAndGet(-held);
            other.unreserved.addAndGet(held);
            lane = other;
        }

        private long grantedBytes() {
            FrameReservations.Reservation requested = reservation;
            return requested == null ? 0 : requested.grantedBytes();
        }

        private int readBytesMax() {
            if (grantedBytes() > 0) {
                return Math.max(SCARCE_READ_BYTES, frameBytes - receivedBytes);
            }
            return lane.isScarceWith(0) ? SCARCE_READ_BYTES : Integer.MAX_VALUE;
        }

        /** Charges the bytes that the reservation does not cover, and pauses reading as long as it is pending. */
        private void settle() {
            long granted = grantedBytes();
            long now = Math.max(0, bufferBytes - granted);
            if (now != held) {
                lane.unreserved.addAndGet(now - held);
                held = now;
            }
            setPaused(reservation != null && granted == 0);
            if (counted() > max) {
                evictUntilWithinLimit();
            }
        }

        private void setPaused(boolean wanted) {
            if (wanted || paused) {
                paused = wanted;
                input.setPaused(wanted);
                if (wanted) {
                    onPause.run();
                }
            }
        }

        /** May be called from another connection's event loop. */
        private void onGranted() {
            try {
                channel.eventLoop().execute(this::settle);
            } catch (RejectedExecutionException stopped) {
                // The peer is stopping, and the connection is closed already.
            }
        }

        private void sampleLater() {
            if (!sampling) {
                sampling = true;
                Future<?> _ = channel.eventLoop().schedule(this::sample, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private void sample() {
            sampling = false;
            if (!isLarge()) {
                return;
            }
            sampleLater();
            if (paused) {
                if (grantedBytes() == 0 && !lane.isScarceWith(0)) {
                    releaseReservation();
                }
            } else if (!input.isHeldByPeer()) {
                checkProgress();
            }
        }

        private void checkProgress() {
            samplesRead++;
            if (receivedBytes - receivedAtLastProgress >= frameBytes / PROGRESS_STEPS) {
                receivedAtLastProgress = receivedBytes;
                samplesWithoutProgress = 0;
            } else if (++samplesWithoutProgress >= SLOW_SAMPLES && !isSlow()) {
                moveTo(slow);
                settle();
            } else if (samplesWithoutProgress >= STALL_SAMPLES && slow.reservations.hasWaiters()) {
                evict(
                        frame,
                        "the client has stalled in a large frame while others wait for memory for incomplete frames");
            }
        }

        private void releaseReservation() {
            if (reservation != null) {
                lane.reservations.release(reservation);
                reservation = null;
                setPaused(false);
            }
        }

        /** Marks the current frame as complete. Any further bytes belong to the next frame. */
        public void finished() {
            if (frame != 0) {
                unfinished.remove(frame);
                frame = 0;
                receivedAtLastProgress = 0;
                samplesWithoutProgress = 0;
                samplesOfLastFrame = largeFrame ? samplesRead : samplesOfLastFrame;
                largeFrame = false;
                samplesRead = 0;
                forgiven = false;
                releaseReservation();
                if (isSlow()) {
                    moveTo(fast);
                }
            }
        }

        /** Whether reading is paused until there is memory for the frame. */
        public boolean isWaiting() {
            return paused;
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
            String why = "this peer is out of memory for incomplete frames, and this connection's frame is the oldest"
                    + (isSlow() ? " of the slow ones" : "");
            if (channel.eventLoop().inEventLoop()) {
                evict(frameNumber, why);
                return;
            }
            long leaving = held + grantedBytes();
            // Count the memory as freed now, so that no other connection is evicted while this task is queued.
            evicting.addAndGet(leaving);
            channel.eventLoop().execute(() -> {
                evict(frameNumber, why);
                evicting.addAndGet(-leaving);
            });
        }

        /** Closes the connection if the same frame is still incomplete. */
        private void evict(long frameNumber, String why) {
            if (frame == frameNumber) {
                log.closedConnection(channel.remoteAddress(), why + REMEDY);
                close(why);
                runDecoder(); // lets the decoder discard its buffer
            }
        }
    }
}
