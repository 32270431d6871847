package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.EpochSkips;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.health.LeaderTimeout;
import io.fluxkeeper.core.consensus.log.DurableRecord.MembershipMark;
import io.fluxkeeper.core.consensus.log.LogPosition;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.Bootstrap;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.InitialState;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The state that a Zab peer keeps across role changes, with helpers for sending messages and switching roles. */
final class ZabPeer extends LinkedPeer {
    /** How long unsafe recovery waits for a leader, as a multiple of {@code initTicks}. */
    private static final int RECOVERY_TIMEOUTS = 10;

    /** How far {@code freshEnsembleId} is shifted right to obtain the random bits for {@link #epochsSkipped}. */
    private static final int RANDOM_BITS_AT = 40;

    final ZabTiming timing;
    final ZabLimits limits;
    final ZabLog log;
    final ElectionBackoff backoff;
    private @Nullable RoleChange roleChange;

    /** The current election round, like ZooKeeper's logicalClock. */
    long round;
    /** The highest epoch reported by any peer. A new epoch must be higher, so that every peer can accept it. */
    long epochSeen;

    /**
     * The random number of epochs that this process skips when it first leads. {@link #nextEpoch} skips proportionally
     * fewer as the epoch approaches its maximum.
     */
    private final int epochsSkipped;

    /** Whether this process has already skipped epochs. */
    private boolean hasSkippedEpochs;

    /** The number of consecutive snapshot offers that were older than this peer's state. */
    int olderSnapshots;

    private long joins;

    /** The number of snapshot transfers that this process has started as a {@link LogDonor}. */
    long donatedSnapshots;

    /** Switches roles. After a switch, the calling role is no longer active and must return immediately. */
    interface RoleChange {
        /**
         * Leaves the current role and starts a leader election.
         *
         * @param preferred the peer to vote for first; null for this peer
         */
        void startElection(String note, @Nullable PeerId preferred);

        void follow(PeerId leader);

        void lead();

        /** Emits the new status immediately, ahead of the effects that depend on it. */
        void statusChanged();
    }

    ZabPeer(
            Ensemble ensemble,
            ZabTiming timing,
            ZabLimits limits,
            RecoveredLog recovered,
            SortedSet<PeerId> founders,
            long freshEnsembleId) {
        super(
                Algorithm.ZAB,
                ensemble,
                new Bootstrap(ensemble, founders, recovered.membership(), recovered.ensembleId(), freshEnsembleId),
                recovered,
                RECOVERY_TIMEOUTS * timing.initTicks(),
                new LeaderTimeout(timing.pingTicks(), timing.syncTicksMin(), timing.syncTicks()));
        this.timing = timing;
        this.limits = limits;
        backoff = new ElectionBackoff(timing.initTicks() / 2); // its followers wait for initTicks
        epochsSkipped = (int) (freshEnsembleId >>> RANDOM_BITS_AT & EpochSkips.SKIPPED_MAX);
        log = new ZabLog(recovered, limits, NO_EFFECTS);
        epochSeen = Math.max(recovered.acceptedEpoch(), voterTracker.ownForcedLeadership());
    }

    /** Registers the callback that switches roles. Call once, before the first role is entered. */
    void setRoleChangeHandler(RoleChange changes) {
        roleChange = changes;
    }

    private RoleChange roleChange() {
        return Objects.requireNonNull(roleChange);
    }

    @Override
    public ZabLog log() {
        return log;
    }

    /**
     * Sends the message once all journal records emitted so far are durable. Does nothing if the recipient is not
     * connected.
     */
    void send(PeerId to, PeerMessage message) {
        send(to, message, Effect.When.DURABLE);
    }

    /**
     * Sends the message without waiting for the journal. The message must not acknowledge or promise anything that has
     * to be durable first.
     */
    void sendNow(PeerId to, PeerMessage message) {
        send(to, message, Effect.When.NOW);
    }

    void sendToAll(PeerMessage message) {
        for (PeerId peer : linked()) {
            send(peer, message);
        }
    }

    /**
     * Returns a new epoch that is higher than any epoch a peer has reported.
     *
     * <p>The first call after a restart skips a random number of epochs. Without the skip, a peer whose data was rolled
     * back would reuse old zxids for new transactions, and neither peers nor clients could detect the reuse.
     *
     * <p>An ensemble's first leader skips no epochs. A new ensemble starts at epoch 1. An ensemble that was restored
     * from a backup starts one epoch above that of the restored state.
     */
    long nextEpoch() {
        long next = Math.max(epochSeen, log.acceptedEpoch()) + 1;
        Invariant.check(
                next <= Zxid.EPOCH_MAX,
                "cannot start a new epoch: the maximum epoch, %d, has been reached",
                Zxid.EPOCH_MAX);
        InitialState initial = InitialState.ofEnsemble(bootstrap.ensembleId());
        if (hasSkippedEpochs || next == (initial == null ? 0 : initial.epoch()) + 1) {
            return next;
        }
        hasSkippedEpochs = true;
        return next + EpochSkips.scaled(epochsSkipped, next);
    }

    @Override
    public LogPosition position() {
        return new LogPosition(log.currentEpoch(), log.last());
    }

    @Override
    public long lastSynced() {
        return log.currentEpoch();
    }

    @Override
    protected long firstMissed() {
        return Math.max(EpochSkips.ELECTIONS_COVERED, log.currentEpoch() + 1);
    }

    @Override
    protected long promiseFarAhead() {
        long epoch = EpochSkips.reachableFrom(
                Math.max(Math.max(epochSeen, log.acceptedEpoch()), voterTracker.newestLeadership()));
        sawEpoch(epoch);
        log.promise(epoch);
        return epoch;
    }

    long nextJoin() {
        return ++joins;
    }

    void sawEpoch(long epoch) {
        epochSeen = Math.max(epochSeen, epoch);
    }

    @Override
    public void startElection(String note) {
        roleChange().startElection(note, null);
    }

    void startElectionFor(PeerId successor, String note) {
        roleChange().startElection(note, successor);
    }

    void follow(PeerId leader) {
        roleChange().follow(leader);
    }

    void lead() {
        if (eligibility().mayLead()) {
            roleChange().lead();
        }
    }

    void statusChanged() {
        roleChange().statusChanged();
    }

    @Override
    protected void write(MembershipMark mark) {
        log.mark(mark);
    }
}
