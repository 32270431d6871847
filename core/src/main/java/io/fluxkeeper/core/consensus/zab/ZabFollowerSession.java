package io.fluxkeeper.core.consensus.zab;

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
}
