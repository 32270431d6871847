package io.fluxkeeper.core.consensus.paxos;

/**
 * Identifies one follower's session with one leader. A message that carries any other session is stale.
 *
 * @param ballot the leader's ballot
 * @param join counts how often the follower has joined a leader
 */
public record PaxosFollowerSession(Ballot ballot, long join) {
    @Override
    public String toString() {
        return ballot + "/" + join;
    }
}
