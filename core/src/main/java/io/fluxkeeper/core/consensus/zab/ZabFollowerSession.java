package io.fluxkeeper.core.consensus.zab;

import org.jspecify.annotations.Nullable;

/**
 * Identifies one follower's session with one leader. A message that carries any other session is stale.
 *
 * @param epoch the epoch that the leader proposed
 * @param join counts how often the follower has started following, which distinguishes two sessions with the same
 *     leader on the same link
 */
public record ZabFollowerSession(long epoch, long join) {
    @Override
    public String toString() {
        return "e" + epoch + "/j" + join;
    }

    /** Written out, because the generated method is slow until it is fully compiled, and every write calls it. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ZabFollowerSession that && epoch == that.epoch && join == that.join;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(epoch) + Long.hashCode(join);
    }
}
