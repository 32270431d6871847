package io.fluxkeeper.server.front;

import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Grants memory for whole frames, and queues the frames for which there is none. Thread-safe.
 *
 * <p>Frames wait in the order of their rank, and then of their age. The first and the last share the main pool: the
 * first so that its wait ends, and the last so that a backlog of stalled senders does not delay every later client. The
 * side that holds less memory is next. Taking turns frame by frame would let the stalled senders, which keep their
 * memory longest, fill the pool.
 *
 * <p>A spare pool serves the smallest waiting frames. Each must leave as much of it free as it takes, so that slow
 * senders cannot hold up smaller frames.
 */
final class FrameReservations {
    private static final Comparator<Reservation> OLDEST_FIRST = Comparator.comparingLong(waiter -> waiter.frame);

    private final long mainMax;
    private final long spareMax;

    private final TreeSet<Reservation> waitingInOrder = new TreeSet<>(
            Comparator.<Reservation>comparingLong(waiter -> waiter.rank).thenComparing(OLDEST_FIRST));
    private final TreeSet<Reservation> waitingBySize = new TreeSet<>(
            Comparator.<Reservation>comparingLong(waiter -> waiter.bytes).thenComparing(OLDEST_FIRST.reversed()));

    private final Share first = new Share();
    private final Share last = new Share();
    private final Share smallest = new Share();

    private volatile long granted;

    /** The side that gets the next frame if both hold the same amount. */
    private Share nextIfEqual = first;

    FrameReservations(long mainMax, long spareMax) {
        this.mainMax = mainMax;
        this.spareMax = spareMax;
    }

    long granted() {
        return granted;
    }

    synchronized boolean hasWaiters() {
        return !waitingInOrder.isEmpty();
    }

    /**
     * Asks for memory. A frame that is larger than the main pool gets all of that pool.
     *
     * @param rank the lowest is first in the queue
     * @param onGranted runs on any thread, and must not block
     */
    synchronized Reservation request(long rank, long frame, long bytes, Runnable onGranted) {
        Reservation reservation = new Reservation(rank, frame, Math.min(bytes, mainMax), onGranted);
        waitingInOrder.add(reservation);
        waitingBySize.add(reservation);
        grantWhatFits();
        return reservation;
    }

    /** Returns the memory, or leaves the queue. */
    synchronized void release(Reservation reservation) {
        Share share = reservation.share;
        if (share == null) {
            dequeue(reservation);
        } else {
            share.bytes -= reservation.bytes;
            granted -= reservation.bytes;
        }
        grantWhatFits();
    }

    private void grantWhatFits() {
        while (!waitingInOrder.isEmpty()) {
            Share side = first.bytes == last.bytes ? nextIfEqual : first.bytes < last.bytes ? first : last;
            Reservation next = side.equals(first) ? waitingInOrder.first() : waitingInOrder.last();
            if (first.bytes + last.bytes + next.bytes <= mainMax) {
                nextIfEqual = side.equals(first) ? last : first;
                grant(next, side);
            } else if (smallest.bytes + 2 * waitingBySize.first().bytes <= spareMax) {
                grant(waitingBySize.first(), smallest);
            } else {
                return;
            }
        }
    }

    private synchronized void grant(Reservation reservation, Share share) {
        dequeue(reservation);
        share.bytes += reservation.bytes;
        granted += reservation.bytes;
        reservation.share = share;
        reservation.onGranted.run();
    }

    private void dequeue(Reservation reservation) {
        waitingInOrder.remove(reservation);
        waitingBySize.remove(reservation);
    }

    /** The memory of the frames that were granted for the same reason. */
    private static final class Share {
        long bytes;
    }

    static final class Reservation {
        private final long rank;
        private final long frame;
        private final long bytes;
        private final Runnable onGranted;

        /** Null while the frame waits. */
        private volatile @Nullable Share share;

        private Reservation(long rank, long frame, long bytes, Runnable onGranted) {
            this.rank = rank;
            this.frame = frame;
            this.bytes = bytes;
            this.onGranted = onGranted;
        }

        /** The reserved bytes, or 0 while the frame waits. */
        long grantedBytes() {
            return share == null ? 0 : bytes;
        }
    }
}
