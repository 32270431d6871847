package io.fluxkeeper.core.protocol;

/** How a contender shares a lock with other contenders. */
public enum LockKind {
    /** Waits for all earlier contenders. */
    EXCLUSIVE,
    /** Waits for all earlier contenders that are not shared. */
    SHARED,
    /** Waits until enough of a semaphore's permits are free. */
    PERMIT
}
