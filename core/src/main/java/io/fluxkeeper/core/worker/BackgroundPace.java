package io.fluxkeeper.core.worker;

import java.util.function.LongSupplier;

/**
 * The one pace of the store worker's work that can wait. A step is timed by the clock, so the rest after it grows while requests compete for the CPU or the
 * disk. The peers also take turns by the time of day, so that a quorum is always undisturbed. Wrong clocks only make turns overlap.
 */
final class BackgroundPace {
    /** After a step, all background work rests this many times as long. */
    private static final int REST_PER_STEP = 5;

    /** Limits that rest. A step also seems long if the whole process was paused during it. */
    private static final long REST_NANOS_MAX = 5 * Nanos.SECOND;

    /** With three turns, those who share one are a minority of three, five or more peers. */
    private static final int TURNS = 3;

    private static final long TURN_MILLIS = 250;

    private final int rank;
    private final LongSupplier nanoTime;
    private final LongSupplier timeOfDayMillis;
    private long restUntilNanos;
    private boolean reserved;

    /** @param rank this peer's position among the members, from 0 */
    BackgroundPace(int rank, LongSupplier nanoTime, LongSupplier timeOfDayMillis) {
        this.rank = rank;
        this.nanoTime = nanoTime;
        this.timeOfDayMillis = timeOfDayMillis;
        this.restUntilNanos = nanoTime.getAsLong();
    }

    long now() {
        return nanoTime.getAsLong();
    }

    /** Returns 0 if a step may run now, and otherwise the time after which to ask again. */
    long waitNanos() {
        return reserved ? TURN_MILLIS * Nanos.MILLISECOND : untilNextStepNanos();
    }

    /** Like {@link #waitNanos}, but keeps the next step for the caller, who must ask again. Work that asks last would otherwise never get a step. */
    long reserveStep() {
        long wait = untilNextStepNanos();
        reserved = wait > 0;
        return wait;
    }

    private long untilNextStepNanos() {
        long sinceTurn = millisSinceTurn(0);
        long untilTurn = sinceTurn < TURN_MILLIS ? 0 : TURNS * TURN_MILLIS - sinceTurn;
        return Math.max(untilTurn * Nanos.MILLISECOND, restUntilNanos - now());
    }

    /** Shortens a delay so that it ends when a turn of this peer begins. A delay without such a moment stays as it is. */
    long toTurn(long delayNanos) {
        long shorter = delayNanos - millisSinceTurn(delayNanos / Nanos.MILLISECOND) * Nanos.MILLISECOND;
        return shorter > 0 ? shorter : delayNanos;
    }

    long untilNextTurnNanos() {
        return (TURNS * TURN_MILLIS - millisSinceTurn(0)) * Nanos.MILLISECOND;
    }

    private long millisSinceTurn(long afterMillis) {
        return Math.floorMod(timeOfDayMillis.getAsLong() + afterMillis - rank * TURN_MILLIS, TURNS * TURN_MILLIS);
    }

    /** Records a step that has just ended. */
    void stepped(long startNanos) {
        long end = now();
        restUntilNanos = end + Math.min(REST_PER_STEP * (end - startNanos), REST_NANOS_MAX);
    }
}
