package io.fluxkeeper.server.admin;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a peer is, for probes: whether a restart would help it, and whether clients should be sent there. In an election all
 * peers stop serving at once; a probe that took them out of service then, or restarted them, would prolong it.
 *
 * <p>Thread-safe: the peer's parts tell it, and any thread asks.
 */
public final class Vitals {
    /** How long a peer that has served counts as ready while it does not: an election is over by then. */
    static final Duration ELECTION_MAX = Duration.ofSeconds(10);

    /** How long the replica may take for one turn before only a restart helps. */
    static final Duration TURN_MAX = Duration.ofSeconds(60);

    private static final Condition STARTING = new Condition(Stage.STARTING, false, 0, "the peer is starting");

    private enum Stage {
        STARTING,
        RUNNING,
        STOPPING
    }

    /**
     * @param serving whether it takes requests
     * @param servedUntilNanos when it last did, if it does not now; 0 for never
     * @param words what it is doing
     */
    private record Condition(Stage stage, boolean serving, long servedUntilNanos, String words) {}

    /** The answer to a probe. @param why not; null if it is well */
    public record Verdict(@Nullable String why) {
        static final Verdict WELL = new Verdict(null);

        public boolean ok() {
            return why == null;
        }
    }

    private final LongSupplier nanoTime;
    private final long turnMaxNanos;
    /** Changed with this object as its lock. */
    private volatile Condition now = STARTING;

    private volatile @Nullable LongSupplier lastTurnNanos;

    private volatile Supplier<@Nullable String> warnings = () -> null;

    public Vitals() {
        this(TURN_MAX);
    }

    /** @param turnMax in the place of {@link #TURN_MAX} */
    public Vitals(Duration turnMax) {
        this(turnMax, System::nanoTime);
    }

    Vitals(LongSupplier nanoTime) {
        this(TURN_MAX, nanoTime);
    }

    private Vitals(Duration turnMax, LongSupplier nanoTime) {
        this.turnMaxNanos = turnMax.toNanos();
        this.nanoTime = nanoTime;
    }

    /** The data is open, and the replica runs. @param turnNanos when it last finished a turn, by {@link System#nanoTime} */
    public synchronized void running(LongSupplier turnNanos) {
        lastTurnNanos = turnNanos;
        if (now.stage == Stage.STARTING) {
            now = new Condition(Stage.RUNNING, now.serving, now.servedUntilNanos, now.words);
        }
    }

    /** @param words of the peer's role, as its log has them */
    public synchronized void changed(boolean serving, String words) {
        long until = now.serving && !serving ? notZero(nanoTime.getAsLong()) : now.servedUntilNanos;
        now = new Condition(now.stage, serving, until, words);
    }

    /** The peer's own disk hangs. No election will end that, so the peer is not ready from now on. */
    public synchronized void stalled(String words) {
        now = new Condition(now.stage, false, 0, words);
    }

    /** Sets the source of {@link #warning}; it is asked on any thread. */
    public void warnWith(Supplier<@Nullable String> source) {
        warnings = source;
    }

    /** A problem that needs an operator but is no reason to take this peer out of service; null for none. */
    public @Nullable String warning() {
        return warnings.get();
    }

    public synchronized void stopping() {
        now = new Condition(Stage.STOPPING, false, 0, "the peer is stopping");
    }

    /** Whether a restart would not help. */
    public Verdict live() {
        LongSupplier turns = lastTurnNanos;
        long idle = turns == null ? 0 : nanoTime.getAsLong() - turns.getAsLong();
        return now.stage != Stage.RUNNING || idle <= turnMaxNanos
                ? Verdict.WELL
                : new Verdict("the replica has not moved for " + TimeUnit.NANOSECONDS.toSeconds(idle) + " s");
    }

    /** Whether clients should be sent to this peer. */
    public Verdict ready() {
        Condition condition = now;
        boolean elects = condition.servedUntilNanos != 0
                && nanoTime.getAsLong() - condition.servedUntilNanos <= ELECTION_MAX.toNanos();
        Verdict live = live();
        if (!live.ok()) {
            return live;
        }
        return condition.stage == Stage.RUNNING && (condition.serving || elects)
                ? Verdict.WELL
                : new Verdict(condition.words);
    }

    private static long notZero(long nanos) {
        return nanos == 0 ? 1 : nanos;
    }
}
