package io.fluxkeeper.server.front;

import java.util.Map;
import java.util.TreeMap;

/**
 * Grants memory for whole frames, and queues the frames for which there is none. The oldest and the newest frame take
 * turns: the oldest so that every wait ends, and the newest so that a backlog of stalled senders does not delay every
 * later client. Thread-safe.
 */
final class FrameReservations {
    private final long max;

    /** The waiting reservations by frame number. */
    private final TreeMap<Long, Reservation> waiting = new TreeMap<>();

    private volatile long granted;
    private boolean newestIsNext;

    FrameReservations(long max) {
        this.max = max;
    }

    long granted() {
        return granted;
    }

    synchronized boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /**
     * Asks for memory. A frame that is larger than the maximum gets the maximum.
     *
     * @param onGranted runs on any thread, and must not block
     */
    synchronized Reservation request(long frame, long bytes, Runnable onGranted) {
        Reservation reservation = new Reservation(frame, Math.min(bytes, max), onGranted);
        waiting.put(frame, reservation);
        grant();
        return reservation;
    }

    /** Returns the memory, or leaves the queue. */
    synchronized void release(Reservation reservation) {
        if (reservation.isGranted) {
            granted -= reservation.bytes;
        } else {
            waiting.remove(reservation.frame);
        }
        grant();
    }

    private synchronized void grant() {
        while (!waiting.isEmpty()) {
            Map.Entry<Long, Reservation> first = newestIsNext ? waiting.lastEntry() : waiting.firstEntry();
            Reservation next = first.getValue();
            if (granted + next.bytes > max) {
                return;
            }
            waiting.remove(next.frame);
            granted += next.bytes;
            newestIsNext = !newestIsNext;
            next.isGranted = true;
            next.onGranted.run();
        }
    }

    static final class Reservation {
        private final long frame;
        private final long bytes;
        private final Runnable onGranted;
        private volatile boolean isGranted;

        private Reservation(long frame, long bytes, Runnable onGranted) {
            this.frame = frame;
            this.bytes = bytes;
            this.onGranted = onGranted;
        }

        /** The reserved bytes, or 0 while the frame waits. */
        long grantedBytes() {
            return isGranted ? bytes : 0;
        }
    }
}
