package io.fluxkeeper.core.worker;

import io.fluxkeeper.core.store.StateStore;
import java.io.IOException;
import java.util.function.LongSupplier;

/** Decides when the store looks for unreferenced blobs without a reason of its own, and how fast a round runs. */
final class ReclaimSchedule {
    private static final long INTERVAL_SECONDS_MIN = 60;
    private static final long INTERVAL_SECONDS_MAX = 3_600;

    /** A round reads the whole state, so a large state gets fewer rounds. On average, they take this long to read a journal segment's size. */
    private static final long SECONDS_PER_SEGMENT = 64;

    private final BackgroundPace pace;
    private final long segmentBytes;
    private final LongSupplier spareDiskBytes;
    private long roundAtNanos;

    /** The earliest time for a round that the writes bring forward. */
    private long earlyRoundAtNanos;

    /** Whether disk space or a purge waits for the round at {@link #roundAtNanos}. */
    private boolean requested;

    private boolean running;
    private boolean urgent;

    /** The number of rounds that have fallen due. */
    private long rounds;

    /** The growth of the journal since the latest round began. All of it may be garbage. */
    private long loggedBytes;

    /** @param segmentBytes the size of a journal segment, which is the unit of all sizes here */
    ReclaimSchedule(BackgroundPace pace, long segmentBytes, LongSupplier spareDiskBytes) {
        this.segmentBytes = segmentBytes;
        this.spareDiskBytes = spareDiskBytes;
        this.pace = pace;
        this.roundAtNanos = pace.now();
        this.earlyRoundAtNanos = roundAtNanos;
    }

    /** Asks for a round at full speed, which starts after this delay, or when the current round has ended. */
    void request(long delayNanos) {
        long at = pace.now() + delayNanos;
        roundAtNanos = requested ? Nanos.earlier(roundAtNanos, at) : at;
        requested = true;
        urgent = true;
    }

    /** Asks for a round that starts as soon as possible, and returns its number. */
    long requestRound() {
        request(0);
        return rounds + 1;
    }

    boolean hasFinished(long round) {
        return rounds > round || rounds == round && !running;
    }

    /** Keeps rounds coming at the shortest interval. Call as long as somebody waits for a file that the last round had to skip. */
    void retrySoon() {
        requested = true; // a regular round that is due sooner keeps its time
        request(INTERVAL_SECONDS_MIN * Nanos.SECOND);
    }

    void logged(long bytes) {
        loggedBytes += bytes;
    }

    /** Beyond this much, rounds must keep up with the writes. Since the garbage uses up the spare space, it gets about half of that. */
    private long garbageBytesMax(StateStore store) {
        return Math.max(segmentBytes, Math.min(store.reclaimCost(), spareDiskBytes.getAsLong()));
    }

    /** Runs one step if it is due, and returns the time after which to call again. */
    long advance(StateStore store) throws IOException {
        if (loggedBytes > garbageBytesMax(store)) {
            urgent = true;
            roundAtNanos = Nanos.earlier(roundAtNanos, earlyRoundAtNanos);
        }
        if (!running) {
            startIfDue(store);
        } else if (urgent || pace.waitNanos() == 0) {
            step(store);
        }
        if (running) {
            return urgent ? 0 : pace.waitNanos();
        }
        return Math.max(0, roundAtNanos - pace.now());
    }

    private void startIfDue(StateStore store) throws IOException {
        boolean due = pace.now() - roundAtNanos >= 0;
        urgent = requested || loggedBytes > spareDiskBytes.getAsLong();
        if (due) {
            rounds++;
            requested = false;
            postpone(store);
        }
        running = store.reclaimStep(due);
        if (due || running) {
            loggedBytes = 0;
        }
    }

    private void step(StateStore store) throws IOException {
        long start = pace.now();
        running = store.reclaimStep(false);
        if (!urgent) {
            pace.stepped(start);
        }
        if (!running && !requested) {
            postpone(store);
        }
    }

    private void postpone(StateStore store) {
        long seconds = Math.min(
                INTERVAL_SECONDS_MAX,
                Math.max(INTERVAL_SECONDS_MIN, SECONDS_PER_SEGMENT * store.reclaimCost() / segmentBytes));
        roundAtNanos = pace.now() + seconds * Nanos.SECOND;
        earlyRoundAtNanos = pace.now() + INTERVAL_SECONDS_MIN * Nanos.SECOND;
    }
}
