package io.fluxkeeper.server.front;

import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Grants memory for whole frames, and queues the frames for which there is none. Thread-safe.
 *
 * <p>The oldest and the newest waiting frames share the main pool: the oldest so that every wait ends, and the newest
 * so that a backlog of stalled senders does not delay every later client. The side that holds less memory is next.
 * Taking turns frame by frame would let the stalled senders, which keep their memory longest, fill the pool.
 *
 * <p>A spare pool serves the smallest waiting frames. Each must leave as much of it free as it takes, so that slow
 * senders cannot hold up smaller frames.
 */
final class FrameReservations {
    private static final Comparator<Reservation> OLDEST_FIRST = Comparator.comparingLong(waiter -> waiter.frame);

    private final long mainMax;
    private final long spareMax;

    private final TreeSet<Reservation> waitingByAge = new TreeSet<>(OLDEST_FIRST);
    private final TreeSet<Reservation> waitingBySize = new TreeSet<>(
            Comparator.<Reservation>comparingLong(waiter -> waiter.bytes).thenComparing(OLDEST_FIRST.reversed()));

    private final Share oldest = new Share();
    private final Share newest = new Share();
    private final Share smallest = new Share();

    private volatile long granted;

    /** The side that gets the next frame if both hold the same amount. */
    private Share nextIfEqual = oldest;

    FrameReservations(long mainMax, long spareMax) {
        this.mainMax = mainMax;
        this.spareMax = spareMax;
    }

    long granted() {
        return granted;
    }

    synchronized boolean hasWaiters() {
        return !waitingByAge.isEmpty();
    }

    /**
     * Asks for memory. A frame that is larger than the main pool gets all of that pool.
     *
     * @param onGranted runs on any thread, and must not block
     */
    synchronized Reservation request(long frame, long bytes, Runnable onGranted) {
        Reservation reservation = new Reservation(frame, Math.min(bytes, mainMax), onGranted);
        waitingByAge.add(reservation);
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
        while (!waitingByAge.isEmpty()) {
            Share side = oldest.bytes == newest.bytes ? nextIfEqual : oldest.bytes < newest.bytes ? oldest : newest;
            Reservation next = side.equals(oldest) ? waitingByAge.first() : waitingByAge.last();
            if (oldest.bytes + newest.bytes + next.bytes <= mainMax) {
                nextIfEqual = side.equals(oldest) ? newest : oldest;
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
        waitingByAge.remove(reservation);
        waitingBySize.remove(reservation);
    }

    /** The memory of the frames that were granted for the same reason. */
    private static final class Share {
        long bytes;
    }

    static final class Reservation {
        private final long frame;
        private final long bytes;
        private final Runnable onGranted;

        /** Null while the frame waits. */
        private volatile @Nullable Share share;

        private Reservation(long frame, long bytes, Runnable onGranted) {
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
