package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.store.StateStore;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Decides when the store looks for unreferenced blobs without a reason of its own, and how fast a round runs. Confined to the store thread. */
final class ReclaimSchedule {
    private static final long INTERVAL_SECONDS_MIN = 60;
    private static final long INTERVAL_SECONDS_MAX = 3_600;

    /** A round reads the whole state, so a large state gets fewer rounds. They read this much on average. */
    private static final long ROW_BYTES_PER_SECOND = 256 << 10;

    /** The least {@link #garbageBytesMax}. */
    private static final long GARBAGE_BYTES_MIN = 16 << 20;

    private final BackgroundPace pace;
    private final LongSupplier spareDiskBytes;
    private long roundAtNanos;

    /** The earliest time for a round that the writes bring forward. */
    private long earlyRoundAtNanos;

    /** Whether disk space or a purge waits for the round at {@link #roundAtNanos}. */
    private boolean requested;

    private boolean running;
    private boolean urgent;

    /** The growth of the journal since the latest round began. All of it may be garbage. */
    private long loggedBytes;

    ReclaimSchedule(BackgroundPace pace, LongSupplier spareDiskBytes) {
        this.spareDiskBytes = spareDiskBytes;
        this.pace = pace;
        this.roundAtNanos = pace.now();
        this.earlyRoundAtNanos = roundAtNanos;
    }

    /** Asks for a round at full speed, which starts after this delay, or when the current round has ended. */
    void request(Duration delay) {
        long at = pace.now() + delay.toNanos();
        roundAtNanos = requested && roundAtNanos - at < 0 ? roundAtNanos : at;
        requested = true;
        urgent = true;
    }

    /** Keeps rounds coming at the shortest interval. Call as long as somebody waits for a file that the last round had to skip. */
    void retrySoon() {
        requested = true; // a regular round that is due sooner keeps its time
        request(Duration.ofSeconds(INTERVAL_SECONDS_MIN));
    }

    void logged(long bytes) {
        loggedBytes += bytes;
    }

    /** Beyond this much, rounds must keep up with the writes. Since the garbage uses up the spare space, it gets about half of that. */
    private long garbageBytesMax(StateStore store) {
        return Math.max(GARBAGE_BYTES_MIN, Math.min(store.reclaimCost(), spareDiskBytes.getAsLong()));
    }

    /** Runs one step if it is due, and returns the time after which to call again. */
    long advance(StateStore store) throws IOException {
        if (loggedBytes > garbageBytesMax(store)) {
            urgent = true;
            roundAtNanos = roundAtNanos - earlyRoundAtNanos < 0 ? roundAtNanos : earlyRoundAtNanos;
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
                INTERVAL_SECONDS_MAX, Math.max(INTERVAL_SECONDS_MIN, store.reclaimCost() / ROW_BYTES_PER_SECOND));
        roundAtNanos = pace.now() + TimeUnit.SECONDS.toNanos(seconds);
        earlyRoundAtNanos = pace.now() + TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS_MIN);
    }
}
