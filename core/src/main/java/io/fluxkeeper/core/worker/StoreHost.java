package io.fluxkeeper.core.worker;

import io.fluxkeeper.core.replica.contract.ReplicaInput;

/** The clocks and outputs of a {@link StoreWorker}. Called on the worker's thread. */
public interface StoreHost {
    /** A monotonic clock. */
    long nanoTime();

    /** The wall clock, by which the peers take turns. */
    long timeOfDayMillis();

    /** The free disk space above the peer's minimum. It is 0 only while writes are rejected for lack of space. */
    long spareDiskBytes();

    /** Passes an input to the replica, which must get them in this order. */
    void submit(ReplicaInput input);

    void info(String message);

    void warn(String message);

    void error(String message);

    default void onCheckpoint(long durationNanos) {}

    /** Called when a damaged state file has been replaced. */
    default void onRepaired() {}

    default void onScrubStep(long durationNanos, long bytes, boolean endsPass) {}
}
