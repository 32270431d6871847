package io.fluxkeeper.server.admin;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A peer's health, for liveness and readiness probes. During a leader election all peers stop serving at once. The
 * probes keep passing meanwhile, because restarting the peers or taking them out of service would prolong the outage.
 *
 * <p>Thread-safe.
 */
public final class HealthState {
    /** How long a peer stays ready after it stops serving; long enough for a leader election. */
    static final Duration ELECTION_MAX = Duration.ofSeconds(10);

    /** How long one iteration of the replica loop may take before the liveness probe fails. */
    static final Duration LOOP_STALL_TIMEOUT = Duration.ofSeconds(60);

    private static final HealthSnapshot STARTING =
            new HealthSnapshot(LifecycleStage.STARTING, false, 0, "the peer is starting");

    private enum LifecycleStage {
        STARTING,
        RUNNING,
        STOPPING
    }

    /**
     * @param serving whether the peer accepts requests
     * @param servedUntilNanos when the peer last stopped serving; 0 if it never has
     * @param words a description of the peer's status
     */
    private record HealthSnapshot(LifecycleStage stage, boolean serving, long servedUntilNanos, String statusText) {}

    /**
     * The result of a probe.
     *
     * @param why the reason for a failure; null if the probe passes
     */
    public record ProbeResult(@Nullable String why) {
        static final ProbeResult HEALTHY = new ProbeResult(null);

        public boolean ok() {
            return why == null;
        }
    }

    private final LongSupplier nanoTime;
    private final long turnMaxNanos;
    /** The current health. Written only while holding this object's lock. */
    private volatile HealthSnapshot now = STARTING;

    private volatile @Nullable LongSupplier lastTurnNanos;

    private volatile Supplier<@Nullable String> warnings = () -> null;
    private volatile BooleanSupplier opensSessions = () -> true;

    public HealthState() {
        this(LOOP_STALL_TIMEOUT);
    }

    /** @param turnMax overrides {@link #LOOP_STALL_TIMEOUT} */
    public HealthState(Duration turnMax) {
        this(turnMax, System::nanoTime);
    }

    HealthState(LongSupplier nanoTime) {
        this(LOOP_STALL_TIMEOUT, nanoTime);
    }

    private HealthState(Duration turnMax, LongSupplier nanoTime) {
        this.turnMaxNanos = turnMax.toNanos();
        this.nanoTime = nanoTime;
    }

    /**
     * Records that the data directory is open and the replica is running.
     *
     * @param turnNanos supplies the {@link System#nanoTime} at which the replica loop last finished an iteration
     */
    public synchronized void running(LongSupplier turnNanos) {
        lastTurnNanos = turnNanos;
        if (now.stage == LifecycleStage.STARTING) {
            now = new HealthSnapshot(LifecycleStage.RUNNING, now.serving, now.servedUntilNanos, now.statusText);
        }
    }

    /**
     * Records a change in the peer's status.
     *
     * @param description the status as text, as it appears in the log
     */
    public synchronized void changed(boolean serving, String description) {
        long until = now.serving && !serving ? notZero(nanoTime.getAsLong()) : now.servedUntilNanos;
        now = new HealthSnapshot(now.stage, serving, until, description);
    }

    /**
     * Records a stall of the local disk. The peer becomes unready immediately, without the grace period that allows for
     * an election, because an election cannot fix the disk.
     */
    public synchronized void stalled(String description) {
        now = new HealthSnapshot(now.stage, false, 0, description);
    }

    /** Sets the supplier that {@link #warning} calls. The supplier may be called on any thread. */
    public void setWarningSupplier(Supplier<@Nullable String> source) {
        warnings = source;
    }

    /** Sets the check of whether a new client would get a session. It may be called on any thread. */
    public void setSessionCheck(BooleanSupplier check) {
        opensSessions = check;
    }

    /** Returns a problem that needs an operator but does not make this peer unready; null if there is none. */
    public @Nullable String warning() {
        return warnings.get();
    }

    public synchronized void stopping() {
        now = new HealthSnapshot(LifecycleStage.STOPPING, false, 0, "the peer is stopping");
    }

    /** The liveness probe; fails only if a restart would help. */
    public ProbeResult live() {
        LongSupplier turns = lastTurnNanos;
        long idle = turns == null ? 0 : nanoTime.getAsLong() - turns.getAsLong();
        return now.stage != LifecycleStage.RUNNING || idle <= turnMaxNanos
                ? ProbeResult.HEALTHY
                : new ProbeResult(
                        "the replica has made no progress for " + TimeUnit.NANOSECONDS.toSeconds(idle) + " s");
    }

    /** The readiness probe: whether clients should be sent to this peer. */
    public ProbeResult ready() {
        HealthSnapshot condition = now;
        boolean inElectionGracePeriod = condition.servedUntilNanos != 0
                && nanoTime.getAsLong() - condition.servedUntilNanos <= ELECTION_MAX.toNanos();
        ProbeResult live = live();
        if (!live.ok()) {
            return live;
        }
        if (condition.stage == LifecycleStage.RUNNING && (condition.serving || inElectionGracePeriod)) {
            return opensSessions.getAsBoolean()
                    ? ProbeResult.HEALTHY
                    : new ProbeResult("the peer cannot open sessions for new clients");
        }
        return new ProbeResult(condition.statusText);
    }

    private static long notZero(long nanos) {
        return nanos == 0 ? 1 : nanos;
    }
}
