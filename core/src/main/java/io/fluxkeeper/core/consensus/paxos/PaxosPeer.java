package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.EpochSkips;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.health.LeaderTimeout;
import io.fluxkeeper.core.consensus.log.DurableRecord.MembershipMark;
import io.fluxkeeper.core.consensus.log.LogPosition;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.Bootstrap;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The state that a Multi-Paxos peer keeps across role changes, with helpers for sending and switching roles. */
final class PaxosPeer extends LinkedPeer {
    /** Unsafe recovery waits for this many election timeouts ({@code initTicks}). */
    private static final int RECOVERY_TIMEOUTS = 10;

    /** The number of rounds that unsafe recovery skips, to get ahead of any ballot that other peers may be using. */
    static final int RECOVERY_ROUND_GAP = EpochSkips.ELECTIONS_COVERED;

    final PaxosTiming timing;
    final PaxosLimits limits;
    final PaxosLog log;
    final PaxosSnapshotTransfers snapshots;
    private final RandomGenerator random;
    private @Nullable RoleChange roleChange;

    /** The highest ballot reported by any peer. A new ballot must be higher, or that peer would reject it. */
    private Ballot seen;

    /** The number of consecutive snapshot offers that were no newer than this peer's log. */
    int olderSnapshots;

    private long joins;
    private long probes;

    /** Switches roles. After a switch, the calling role is no longer active and must return immediately. */
    interface RoleChange {
        /**
         * Leaves the current role and starts a leader election.
         *
         * @param delayTicks the ticks to wait before this peer starts a pre-vote
         */
        void startElection(String note, long delayTicks);

        void propose(boolean takeOver);

        void lead(Ballot ballot);

        void follow(PeerId leader, Ballot ballot);

        /** Emits the new status immediately, ahead of the effects that depend on it. */
        void statusChanged();
    }

    PaxosPeer(
            Ensemble ensemble,
            PaxosTiming timing,
            PaxosLimits limits,
            RecoveredLog recovered,
            Bootstrap bootstrap,
            RandomGenerator random) {
        super(
                Algorithm.MULTI_PAXOS,
                ensemble,
                bootstrap,
                recovered,
                RECOVERY_TIMEOUTS * timing.initTicks(),
                new LeaderTimeout(timing.pingTicks(), timing.syncTicksMin(), timing.syncTicks()));
        this.timing = timing;
        this.limits = limits;
        this.random = random;
        log = new PaxosLog(recovered, limits, NO_EFFECTS);
        snapshots = new PaxosSnapshotTransfers(this);
        seen = log.promised();
        saw(new Ballot(voterTracker.ownForcedLeadership()));
    }

    /** Sets the handler that switches roles. Call once, before the first role is entered. */
    void setRoleChangeHandler(RoleChange changes) {
        roleChange = changes;
    }

    private RoleChange roleChange() {
        return Objects.requireNonNull(roleChange);
    }

    @Override
    public PaxosLog log() {
        return log;
    }

    /**
     * Sends the message either immediately or once the journal is durable, as {@link PaxosMessage#when} specifies. Does
     * nothing if the receiver is not connected.
     */
    void send(PeerId to, PaxosMessage message) {
        send(to, message, message.when());
    }

    void sendToAll(PaxosMessage message) {
        for (PeerId peer : linked()) {
            send(peer, message);
        }
    }

    @Override
    public LogPosition position() {
        return new LogPosition(generation().lacksHistory() ? LogPosition.ABANDONED : 0, log.contiguousLast());
    }

    @Override
    public long lastSynced() {
        return Math.max(voterTracker.syncedBallot(), log.lastAcceptedBallot());
    }

    @Override
    protected long firstMissed() {
        long synced = voterTracker.syncedBallot(); // earlier releases record none
        Ballot own = new Ballot(synced == 0 ? promised() : lastSynced());
        // Half of the gap allows for the elections that the abandoned history has had since.
        return Ballot.firstOf(Math.max(RECOVERY_ROUND_GAP, own.round() + RECOVERY_ROUND_GAP / 2))
                .number();
    }

    /** Without a synced ballot, the next promise would hide a missed recovery. The lowest ballot voids no vote. */
    void rememberMissedRecovery() {
        JointConfig members = voterTracker.members();
        if (voterTracker.syncedBallot() == 0
                && promised() > 0
                && members != null
                && members.committed().leadership() >= firstMissed()) {
            voterTracker.onSynced(1, this);
        }
    }

    @Override
    protected long promiseFarAhead() {
        saw(new Ballot(voterTracker.newestLeadership()));
        long round =
                Math.max(Ballot.max(seen, log.promised()).round(), log.last().epoch());
        Ballot ballot = Ballot.of(round + RECOVERY_ROUND_GAP, self());
        saw(ballot);
        log.promise(ballot);
        return ballot.number();
    }

    /**
     * After an unsafe recovery, continues the log in the epoch that equals the recovery's round. Lost writes may have had the next slots, and their zxids are
     * fencing tokens elsewhere. Only a sole voter can skip slots, because its votes are decisions.
     */
    void skipLostSlots(Ballot ballot) {
        JointConfig members = voterTracker.members();
        long round = members == null ? 0 : new Ballot(members.committed().leadership()).round();
        long epoch = Math.min(round, Zxid.EPOCH_MAX);
        if (round >= RECOVERY_ROUND_GAP && epoch > log.runEnd().epoch() && voterTracker.isSoleVoter()) {
            log.decide(log.runEnd(), ballot);
            log.learn(List.of(
                    ReplicatedEntry.after(log.decided(), log.history().lastChain(), Zxid.of(epoch, 1), new byte[0])));
        }
    }

    /** See {@link BallotSync}. */
    Ballot synced() {
        return new Ballot(voterTracker.syncedBallot());
    }

    long nextJoin() {
        return ++joins;
    }

    long nextProbe() {
        return ++probes;
    }

    void saw(Ballot ballot) {
        seen = Ballot.max(seen, ballot);
    }

    /**
     * Returns a ballot that this peer has never used. The peer durably promises every ballot before using it, so any
     * ballot above its current promise must be unused.
     */
    Ballot unusedBallot() {
        return Ballot.max(seen, log.promised()).nextOf(self());
    }

    /** A random election timeout of 1 to {@code electionTicks} ticks. The peer with the shortest one usually wins. */
    long shortTimeout() {
        return 1L + random.nextInt(timing.electionTicks());
    }

    /** A random timeout that is long enough for another peer to win the election first. */
    long longTimeout() {
        return timing.electionTicks() + shortTimeout();
    }

    @Override
    public void startElection(String note) {
        roleChange().startElection(note, shortTimeout());
    }

    void startElectionAfter(long delayTicks, String note) {
        roleChange().startElection(note, delayTicks);
    }

    void propose(boolean takeOver) {
        if (eligibility().mayLead()) {
            roleChange().propose(takeOver);
        }
    }

    void lead(Ballot ballot) {
        roleChange().lead(ballot);
    }

    void follow(PeerId leader, Ballot ballot) {
        roleChange().follow(leader, ballot);
    }

    void statusChanged() {
        roleChange().statusChanged();
    }

    @Override
    protected void write(MembershipMark mark) {
        log.mark(mark);
    }
}
