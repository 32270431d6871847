package io.fluxkeeper.core.consensus.everyorder;

/**
 * The volatile state of a leader or candidate.
 *
 * @param epoch its epoch or ballot
 * @param phase its current phase
 * @param history the log that it proposes, from the first slot on
 * @param memory the configurations that it knows of
 * @param answered bit set of the peers whose promise counts
 * @param acked per peer: 0, or 1 + the log length that the peer has acknowledged in this epoch
 * @param informed the peers that have acknowledged, in this epoch, persisting all of {@code memory}
 * @param before the log length when the leader started or learned of the newest change
 * @param changes the number of membership changes that it has started
 * @param confirmed per learner: the peers that have confirmed the leader since that learner caught up
 */
record Leadership(
        int epoch,
        Phase phase,
        int history,
        KnownConfigs memory,
        int answered,
        int acked,
        int informed,
        int before,
        int changes,
        int confirmed) {
    enum Phase {
        /** Collecting promises. */
        ASKING,
        /** Has a quorum of promises and is replicating its initial log. */
        LEADING,
        /** A quorum has the initial log; the leader accepts writes. */
        ESTABLISHED
    }

    private static final int ACK_BITS = 3;
    private static final int ACK_MASK = (1 << ACK_BITS) - 1;

    static Leadership candidate(int self, int epoch, int history, KnownConfigs memory) {
        return new Leadership(epoch, Phase.ASKING, history, memory, 1 << self, 0, 0, 0, 0, 0);
    }

    boolean isAsking() {
        return phase == Phase.ASKING;
    }

    boolean isEstablished() {
        return phase == Phase.ESTABLISHED;
    }

    int acked(int peer) {
        return acked >> ACK_BITS * peer & ACK_MASK;
    }

    /** The peers that have acknowledged at least this log length. */
    int withHistory(int length) {
        int peers = 0;
        for (int peer = 0; peer < World.PEERS_MAX; peer++) {
            peers |= acked(peer) > length ? 1 << peer : 0;
        }
        return peers;
    }

    int confirmed(int learner) {
        return confirmed >> World.PEERS_MAX * learner & World.ALL;
    }

    /** The log length before this leader accepted any writes. */
    int historyAtFirst() {
        int length = 0;
        while (length < PackedLog.length(history) && PackedLog.value(history, length) != epoch) {
            length++;
        }
        return length;
    }

    boolean isInformed(int peer, KnownConfigs theirs) {
        return memory.begun() == 0 ? theirs.equals(memory) : (informed >> peer & 1) != 0;
    }

    Leadership answeredBy(int peer, int bestHistory, KnownConfigs theirs) {
        return new Leadership(
                epoch,
                phase,
                bestHistory,
                memory.and(theirs),
                answered | 1 << peer,
                acked,
                informed,
                before,
                changes,
                confirmed);
    }

    Leadership lead(int proposed) {
        return new Leadership(epoch, Phase.LEADING, proposed, memory, 0, 0, 0, before(memory, proposed), 0, 0);
    }

    Leadership establish() {
        return new Leadership(
                epoch, Phase.ESTABLISHED, history, memory, answered, acked, informed, before, changes, confirmed);
    }

    Leadership write(int longer) {
        return new Leadership(epoch, phase, longer, memory, answered, acked, informed, before, changes, confirmed);
    }

    Leadership ackedBy(int peer, int length) {
        int all = acked & ~(ACK_MASK << ACK_BITS * peer) | length + 1 << ACK_BITS * peer;
        return new Leadership(epoch, phase, history, memory, answered, all, informed, before, changes, confirmed);
    }

    /** Merges another peer's configurations; newly learned voter sets count from now on. */
    Leadership hear(KnownConfigs theirs) {
        KnownConfigs both = memory.and(theirs);
        if (both.equals(memory)) {
            return this;
        }
        return new Leadership(
                epoch, phase, history, both, answered, acked, 0, before(both, history), changes, confirmed);
    }

    private static int before(KnownConfigs memory, int history) {
        return memory.begun() == 0 ? 0 : PackedLog.length(history);
    }

    /** Records that a peer has persisted the pending configuration; only such peers count towards committing it. */
    Leadership informedBy(int peer) {
        if (memory.begun() == 0) {
            return this;
        }
        return new Leadership(
                epoch, phase, history, memory, answered, acked, informed | 1 << peer, before, changes, confirmed);
    }

    Leadership begin(int set) {
        KnownConfigs wider = memory.begin(KnownConfigs.change(epoch, changes + 1, set));
        return new Leadership(
                epoch, phase, history, wider, answered, acked, 0, PackedLog.length(history), changes + 1, confirmed);
    }

    Leadership settle() {
        return new Leadership(epoch, phase, history, memory.settleNewest(), answered, acked, 0, 0, changes, confirmed);
    }

    Leadership confirmedBy(int peer, int learner) {
        int more = confirmed | 1 << World.PEERS_MAX * learner + peer;
        return new Leadership(epoch, phase, history, memory, answered, acked, informed, before, changes, more);
    }

    /** Records the peer's confirmation for every learner that awaits promotion. */
    Leadership confirmedBy(int peer) {
        Leadership all = this;
        for (int learner = 0; learner < World.PEERS_MAX; learner++) {
            all = confirmed(learner) == 0 || learner == peer ? all : all.confirmedBy(peer, learner);
        }
        return all;
    }

    /** Discards the confirmations collected for a promoted learner. */
    Leadership admitted(int learner) {
        int fewer = confirmed & ~(World.ALL << World.PEERS_MAX * learner);
        return new Leadership(epoch, phase, history, memory, answered, acked, informed, before, changes, fewer);
    }

    /** Discards the follower state of a leader that can never get a majority again. */
    Leadership hopeless() {
        return new Leadership(epoch, phase, history, memory, 0, 0, 0, 0, changes, 0);
    }

    /** The link to a peer is down, so its promise and acknowledgements no longer count. */
    Leadership without(int peer) {
        int confirmations = confirmed & ~(World.ALL << World.PEERS_MAX * peer);
        for (int learner = 0; learner < World.PEERS_MAX; learner++) {
            confirmations &= ~(1 << World.PEERS_MAX * learner + peer);
        }
        int others = ~(1 << peer);
        return new Leadership(
                epoch,
                phase,
                history,
                memory,
                answered & others,
                acked & ~(ACK_MASK << ACK_BITS * peer),
                informed & others,
                before,
                changes,
                confirmations);
    }
}
