package io.fluxkeeper.core.consensus.everyorder;

/** The protocol rules. The test disables one at a time and expects a violation, which shows that each is necessary. */
enum Rule {
    BEGUN_SETS_COUNT,
    BEGUN_SETS_ARE_WRITTEN,
    EVERYTHING_BEFORE_IS_HELD_FIRST,
    EMPTY_DISKS_HAVE_NO_VOTE,
    ONLY_WHO_ADMITS_A_PEER_COUNTS_WHAT_IT_SAID_BEFORE,
    NOTHING_IS_TAKEN_FROM_A_DEPOSED_LEADER,
    NEW_SETS_CAN_VOTE
}
