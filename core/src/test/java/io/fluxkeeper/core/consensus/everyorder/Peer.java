package io.fluxkeeper.core.consensus.everyorder;

import org.jspecify.annotations.Nullable;

/**
 * The state of one peer.
 *
 * @param votes false for a new peer, or one that has lost its disk, until a leader promotes it
 * @param promised the highest epoch or ballot that it has promised
 * @param current Zab only: the epoch of the leader whose log it holds
 * @param history its log; see {@link PackedLog}
 * @param memory the configurations that it knows of
 * @param leads null for a follower; the only component that is not on disk
 */
record Peer(
        boolean votes,
        int promised,
        int current,
        int history,
        KnownConfigs memory,
        @Nullable Leadership leads) {
    static final Peer VOTER = new Peer(true, 0, 0, PackedLog.EMPTY, KnownConfigs.FIRST, null);
    static final Peer EMPTY = new Peer(false, 0, 0, PackedLog.EMPTY, KnownConfigs.FIRST, null);

    Peer lead(@Nullable Leadership leadership) {
        return new Peer(votes, promised, current, history, memory, leadership);
    }

    /** A peer that promises a higher epoch stops leading. */
    Peer promise(int epoch) {
        return new Peer(votes, epoch, current, history, memory, null);
    }

    Peer hold(int newCurrent, int newHistory) {
        return new Peer(votes, promised, newCurrent, newHistory, memory, leads);
    }

    Peer remember(KnownConfigs newer) {
        return new Peer(votes, promised, current, history, newer, leads);
    }

    /** Discards the peer's log and known configurations but keeps its promise. */
    Peer forget() {
        return new Peer(votes, promised, current, PackedLog.EMPTY, KnownConfigs.FIRST, leads);
    }

    Peer admit() {
        return new Peer(true, promised, current, history, memory, leads);
    }
}
