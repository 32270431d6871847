package io.fluxkeeper.core.consensus.zab;

import org.jspecify.annotations.Nullable;

/**
 * Identifies one follower's session with one leader. A message that carries any other session is stale.
 *
 * @param epoch the epoch that the leader proposed
 * @param join how many times the follower has started following a leader. This number distinguishes two sessions with
 *     the same leader on the same link
 */
public record ZabFollowerSession(long epoch, long join) {
    @Override
    public String toString() {
        return "e" + epoch + "/j" + join;
    }

    /**
     * Compares both fields. Every write calls this method, and a record's generated {@code equals} is slow until the
     * JIT has fully compiled it.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ZabFollowerSession that && epoch == that.epoch && join == that.join;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(epoch) + Long.hashCode(join);
    }
}
