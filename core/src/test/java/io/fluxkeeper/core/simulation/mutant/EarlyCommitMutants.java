package io.fluxkeeper.core.simulation.mutant;

import java.util.List;

/** Mutants of the early commit, and of the reads that a leader and one follower confirm between them. */
final class EarlyCommitMutants {
    private static final String EARLY = "consensus/lead/EarlyCommit";
    private static final String LEADER = "consensus/lead/LeaderRole";
    private static final String PAIR =
            "peer.voterTracker.quorum().isReachedWhere(voter -> voter.equals(id) || voter.equals(peer.self()))";

    private static final String UNCOMMITTED = "committed is durable, chosen by a quorum";
    private static final String STALE = "sync is linearizable, registers";

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "early commit: the leader reports what it has proposed",
                    "durable before message",
                    EARLY,
                    "peer.log().lastDurable()",
                    "peer.log().last()"),
            Mutant.of(
                    "early commit: a read index covers only what the leader knows to be committed",
                    STALE,
                    EARLY,
                    "Zxid.max(peer.log().committed(), reported)",
                    "peer.log().committed()"),
            Mutant.of("early commit: two of five voters are a quorum", UNCOMMITTED, LEADER, PAIR, "true"),
            Mutant.of(
                            "early commit: an observer counts",
                            UNCOMMITTED,
                            LEADER,
                            PAIR,
                            "(peer.voterTracker.quorum().voters().size() <= 3)")
                    .whereMembersAreWritten(),
            Mutant.of(
                            "early commit: a joint configuration counts like the old one",
                            UNCOMMITTED,
                            LEADER,
                            PAIR,
                            "(peer.voterTracker.members() == null ? peer.voterTracker.quorum()"
                                    + " : new io.fluxkeeper.core.consensus.membership.Quorum("
                                    + "peer.voterTracker.members().committed().peers()))"
                                    + ".isReachedWhere(voter -> voter.equals(id) || voter.equals(peer.self()))")
                    .whereMembersAreWritten(),
            Mutant.of(
                    "early commit: a peer without a vote counts",
                    UNCOMMITTED,
                    LEADER,
                    "&& isServedVoter(id)",
                    "&& followers.containsKey(id) && followers.get(id).isServing()"),
            Mutant.of(
                    "early commit: a leader confirms its own read with a follower that may have left",
                    STALE,
                    LEADER,
                    "follower != null && isQuorumWith(follower)",
                    "followers.keySet().stream().anyMatch(this::isQuorumWith)"),
            Mutant.of(
                    "early commit: a Zab follower takes a proposal for the report",
                    UNCOMMITTED,
                    "consensus/zab/ZabFollowing",
                    "peer.log.commit(Zxid.min(leaderStored, peer.log.durable()));",
                    "if (isServing() && leaderStored.isAfter(Zxid.ZERO)) { peer.log.commit(peer.log.durable()); }"));

    static final List<Mutant> OF_PAXOS = List.of(Mutant.of(
            "early commit: a Paxos follower takes a proposal for the report",
            UNCOMMITTED,
            "consensus/paxos/PaxosFollowing",
            "Zxid.min(leaderStored, peer.log.durableRunEnd())",
            "leaderStored.isAfter(Zxid.ZERO) ? peer.log.durableRunEnd() : Zxid.ZERO"));

    private EarlyCommitMutants() {}
}
