package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.consensus.Algorithm;

/** The rare situations in which the rules meet. A search that never reaches one of them proves nothing about it. */
enum Situation {
    TWO_LEADERS,
    TWO_LEADERS_WITH_DIFFERENT_VOTERS,
    LEADER_HEARS_OF_ANOTHER_LEADERS_COMMIT,
    LEADER_HEARS_THAT_ITS_OWN_PROPOSAL_WAS_COMMITTED,
    LEADER_HEARS_OF_ANOTHER_LEADERS_PROPOSAL,
    LEADER_COMMITS_ANOTHER_LEADERS_PROPOSAL,
    LEADER_IS_NO_VOTER,
    TWO_PROPOSED_SETS,
    ELECTION_WHILE_JOINT,
    READ_WHILE_JOINT,
    WRITE_WHILE_JOINT,
    SNAPSHOT_WHILE_JOINT,
    LEARNER_ADMITTED_WHILE_JOINT,

    FOLLOWER_AHEAD_OF_ELECTED_LEADER,
    CANDIDATE_HAS_PROMISE_OF_READMITTED_PEER,
    UNSAFE_RECOVERY,
    UNSAFE_RECOVERY_WHILE_JOINT,
    UNSAFE_RECOVERY_BESIDE_A_LEADER,
    UNSAFE_RECOVERY_OVERRULED;

    /** A Multi-Paxos candidate takes over the votes of a peer that is ahead. */
    boolean canOccurUnder(Algorithm algorithm) {
        return this != FOLLOWER_AHEAD_OF_ELECTED_LEADER || algorithm == Algorithm.ZAB;
    }
}
