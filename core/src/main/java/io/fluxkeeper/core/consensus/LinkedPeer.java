package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.health.LeaderTimeout;
import io.fluxkeeper.core.consensus.log.BroadcastLog;
import io.fluxkeeper.core.consensus.log.DurableRecord.MembershipMark;
import io.fluxkeeper.core.consensus.log.LogPosition;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.Bootstrap;
import io.fluxkeeper.core.consensus.membership.DuplicateIdGuard;
import io.fluxkeeper.core.consensus.membership.Eligibility;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.InitialState;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.KnownGeneration;
import io.fluxkeeper.core.consensus.membership.LogOrigin;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.consensus.membership.Supersession;
import io.fluxkeeper.core.consensus.membership.UnsafeRecovery;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.consensus.membership.VoterTracker;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state that a peer keeps across role changes, common to both algorithms: its ensemble and membership, its links to
 * other peers, and the sink for its effects.
 */
public abstract class LinkedPeer implements Bootstrap.Callbacks, VoterTracker.Callbacks {
    /** A placeholder that throws if an effect is emitted while no input is being handled. */
    protected static final Effects NO_EFFECTS = new NoEffects();

    public final Ensemble ensemble;
    public final Bootstrap bootstrap;
    public final VoterTracker voterTracker;
    /** The level of free disk space that the replica last reported. */
    private DiskSpaceLevel diskSpace = DiskSpaceLevel.PLENTY;

    private final TreeMap<PeerId, Input.LinkUp> links = new TreeMap<>();

    private final Algorithm algorithm;
    private final LeaderTimeout leaderTimeout;
    private final UnsafeRecovery recovery;
    private final DuplicateIdGuard duplicateIdGuard;
    private final Supersession supersession;
    private final int recoveryTimeoutTicks;
    private final boolean startedWithData;

    /** Whether this peer is part of an established quorum, as last reported to the other peers. */
    private boolean serves;

    /**
     * The voting configuration last reported to the replica. The initial value is the configuration recovered from
     * disk, so that only later changes are reported.
     */
    private @Nullable JointConfig reportedConfig;

    /** Whether the last membership record in the journal says LEARNER. */
    private boolean wasLearner;

    /** The journal batch that holds the latest {@link PersistedMembership}. */
    private long membershipBatch = -1;

    /**
     * Why this peer has stopped serving to avoid a split brain; null if it has not. This happens if it is the only voter
     * of its ensemble and another ensemble also lists it as a member.
     */
    private @Nullable String suspension;

    private Effects effects = NO_EFFECTS;
    private long now;
    private long snapshotProgressAt;

    /**
     * Restores the membership state from the recovered log.
     *
     * @param recoveryTimeoutTicks the ticks without a leader after which {@code --accept-loss} takes effect
     */
    protected LinkedPeer(
            Algorithm algorithm,
            Ensemble ensemble,
            Bootstrap bootstrap,
            RecoveredLog recovered,
            int recoveryTimeoutTicks,
            LeaderTimeout leaderTimeout) {
        this.algorithm = algorithm;
        this.leaderTimeout = leaderTimeout;
        this.ensemble = ensemble;
        this.bootstrap = bootstrap;
        bootstrap.setRestoredBackup(InitialState.of(recovered));
        this.voterTracker = new VoterTracker(ensemble, recovered.memory());
        this.reportedConfig = recovered.memory().members();
        this.wasLearner = recovered.membership() == Membership.LEARNER;
        this.recoveryTimeoutTicks = recoveryTimeoutTicks;
        this.startedWithData = !recovered.base().equals(Zxid.ZERO)
                || !recovered.entries().isEmpty()
                || !recovered.accepted().isEmpty();
        this.duplicateIdGuard = new DuplicateIdGuard(recoveryTimeoutTicks);
        this.supersession = new Supersession(ensemble.self(), recoveryTimeoutTicks);
        this.recovery = new UnsafeRecovery(ensemble.self(), recovered.acceptsLoss(), recoveryTimeoutTicks);
    }

    public final LeaderTimeout leaderTimeout() {
        return leaderTimeout;
    }

    /** The end of this peer's log, for comparison with other peers. */
    public abstract LogPosition position();

    /**
     * Picks an epoch or ballot far above any that another peer could be using, records it as this peer's promise, and
     * returns it.
     */
    protected abstract long promiseFarAhead();

    /** See {@link KnownGeneration#firstMissed}. */
    protected abstract long firstMissed();

    /** Leaves the current role and starts a leader election. */
    public abstract void startElection(String note);

    /** Writes the membership record to the journal. */
    protected abstract void write(MembershipMark mark);

    public abstract BroadcastLog log();

    /** Starts a step (the handling of one input or call). The step's effects go to {@code stepEffects}. */
    final void begin(Effects stepEffects) {
        effects = stepEffects;
        log().begin(stepEffects, now);
    }

    final void tick() {
        now++;
        ensemble.foreign().tick();
        if (isMembershipDurable()) {
            voterTracker.publish();
        }
        log().begin(effects, now);
    }

    /** Ticks since construction. */
    public final long now() {
        return now;
    }

    final void snapshotProgressed() {
        snapshotProgressAt = now;
    }

    /** The number of ticks since a snapshot transfer last made progress. Ticks before {@code start} are not counted. */
    public final long ticksWithoutSnapshotProgress(long start) {
        return now - Math.max(start, snapshotProgressAt);
    }

    public final void diskSpace(DiskSpaceLevel now) {
        diskSpace = now;
    }

    /** Whether this peer's free disk space is below the configured minimum. */
    public final boolean isDiskLow() {
        return diskSpace != DiskSpaceLevel.PLENTY;
    }

    /** Returns an error message if the disk is too full to store the leader's entries; otherwise null. */
    public final @Nullable String diskFullError() {
        return diskSpace == DiskSpaceLevel.NONE
                ? "this peer's disk is too full to store data from the leader. Free up disk space"
                : null;
    }

    /**
     * The message for a peer whose log has diverged: it has committed entries that its leader lacks. Neither log may
     * overwrite the other until an operator chooses one.
     *
     * @param theirs a position in the leader's log
     */
    public final String divergedNote(PeerId leader, Zxid theirs) {
        return "this peer has changes up to " + log().committed() + " that leader " + leader
                + " lacks (the leader's log is at " + theirs
                + "). This peer keeps its data and has stopped serving. To keep the other peers' data, empty this"
                + " peer's data directory. To keep this peer's data, stop the others and start this one once with"
                + " --accept-loss";
    }

    public final PeerId self() {
        return ensemble.self();
    }

    public final void emit(Effect effect) {
        effects.emit(effect);
    }

    /** The id of the connection to the given peer; 0 if that peer is not connected. */
    public final long linkTo(PeerId peer) {
        Input.LinkUp up = links.get(peer);
        return up == null ? 0 : up.link();
    }

    /** Whether this peer and the voters that it is connected to are a quorum. Only such a peer can lead. */
    public final boolean reachesQuorum() {
        return voterTracker
                .quorum()
                .isReachedWhere(id -> id.equals(self()) || links.containsKey(id) && !bootstrap.isLearner(id));
    }

    /** The connected peers, in id order. */
    public final Set<PeerId> linked() {
        return links.keySet();
    }

    /** Registers a new connection to a peer and sends the handshake messages. */
    public final void linkUp(Input.LinkUp up) {
        PeerId peer = up.peer();
        links.put(peer, up);
        duplicateIdGuard.linkedWith(peer);
        ensemble.foreign().linked(peer);
        sendMembershipState(peer);
        sendMembershipStatus(peer);
    }

    public final void linkDown(PeerId peer) {
        links.remove(peer);
        voterTracker.linkDown(peer);
    }

    final void onDuplicateId(Input.DuplicateId duplicate) {
        if (duplicateIdGuard.onReport(duplicate.by(), duplicate.why(), serves, now)) {
            startElection("");
        }
    }

    final void onExcluded(Input.Excluded excluded) {
        boolean wasSuperseded = isSuperseded();
        Supersession.Rejection rejection = new Supersession.Rejection(
                excluded.by(),
                excluded.report().voters(),
                excluded.report().membersInCommonWith(ensemble),
                voterTracker.wasReachedAsListedIn(excluded.report()),
                linkTo(excluded.by()) != 0,
                serves || voterTracker.isLinkedWithServingMajority());
        VoterSet successor = supersession.onRejection(rejection, generation(), now);
        if (successor != null) {
            voterTracker.onSuperseded(successor, this);
        }
        if (!wasSuperseded && isSuperseded()) {
            startElection("");
        }
    }

    private boolean isSuperseded() {
        return supersession.state(generation(), now) == Supersession.State.ACTIVE;
    }

    protected final KnownGeneration generation() {
        return new KnownGeneration(voterTracker.members(), voterTracker.supersededBy(), firstMissed());
    }

    /** Whether this peer may vote, lead and follow now. */
    public final Eligibility eligibility() {
        KnownGeneration generation = generation();
        return Eligibility.of(new Eligibility.Facts(
                algorithm,
                bootstrap.membership(),
                voterTracker.isVoter(self()),
                ensemble.isSelfRemoved(),
                recovery.isPending(ensemble.isIsolated(), now),
                supersession.state(generation, now),
                generation.lacksHistory(),
                lacksBackup(),
                suspension != null,
                duplicateIdGuard.isActive(now)));
    }

    /** The message for the operator; empty if the bootstrap or the role has more to say about that rule. */
    final String explain(Eligibility.Rule reason) {
        return switch (reason) {
            case REMOVED -> supersession.removalNote(voterTracker.members(), voterTracker.voterSetsInUse());
            case RECOVERY_PENDING ->
                "--accept-loss: if no leader is elected in time (30 s by default), the connected peer with the newest"
                        + " data becomes the only voter";
            case SUPERSEDED, LEFT_BEHIND -> supersession.note(generation());
            case MISSED_RECOVERY ->
                "the voters have changed while this peer was away. It keeps its data, and waits for a peer that took part in the change";
            case LACKS_BACKUP ->
                "waiting for a peer that has the restored backup. If no peer has the backup any more, stop"
                        + " all peers, empty their data directories and restore again";
            case CLAIMED -> Objects.requireNonNull(suspension);
            case DUPLICATE_ID -> duplicateIdGuard.note();
            case NO_ENSEMBLE, LEARNER, OBSERVER -> "";
        };
    }

    /**
     * Whether this peer lacks the backup that its ensemble was bootstrapped from. Without
     * this check, such a peer could win an election, because peers that bootstrap with an empty data directory vote
     * immediately and may form a majority. After the first membership change, this method returns false, because by
     * then a majority has the backup or the operator has accepted its loss.
     */
    private boolean lacksBackup() {
        InitialState initial = InitialState.ofEnsemble(bootstrap.ensembleId());
        JointConfig members = voterTracker.members();
        return initial != null
                && position().last().epoch() < initial.epoch()
                && (members == null || members.committed().leadership() == 0)
                && !voterTracker.isSoleVoter();
    }

    /**
     * Whether another machine may have taken over this peer's id: a different directory has voted under it, or this peer has missed an
     * unsafe recovery. Damage alone is no such sign.
     */
    final boolean mayBeReplaced() {
        return startedWithData
                && (generation().lacksHistory()
                        || bootstrap.membership() == Membership.LEARNER
                                && (voterTracker.hasHeardOfOtherBoot()
                                        || generation().lacksForcedHistory()));
    }

    /**
     * Whether the ensemble's history may lack entries that this peer has committed, because an unsafe recovery lies between them. Each
     * recovery jumps ahead, which tells it from a change of the voters that this peer has missed.
     */
    final boolean mayBeOfAnotherGeneration() {
        KnownGeneration generation = generation();
        VoterSet committed = voterTracker.committed();
        boolean hasJumped = committed != null && committed.leadership() - lastSynced() >= EpochSkips.ELECTIONS_COVERED;
        return voterTracker.logOrigin() != LogOrigin.CURRENT
                || generation.lacksForcedHistory()
                || generation.lacksHistory() && hasJumped;
    }

    /** Whether the peer is a voter or is about to become one. False for an observer. */
    public final boolean isOrWillBeVoter(PeerId peer) {
        return voterTracker.isVoter(peer) || ensemble.voters().contains(peer);
    }

    final void onMemberListStored(Input.MemberListStored written) {
        // A list with this peer as the only voter may have been written under a release that confirmed nothing.
        if (written.voters().equals(Set.of(self()))
                || serves && ensemble.isChangedBy(written.voters(), written.allMembers())) {
            voterTracker.confirmForced(this);
        }
        ensemble.adoptMemberList(written.voters(), written.allMembers());
        voterTracker.onMemberListStored(this);
        broadcastMembershipState();
    }

    /** The position by which unsafe recovery chooses a peer. An overruled generation has high zxids, but lacks the ensemble's writes. */
    private LogPosition recoveryRank() {
        return voterTracker.logOrigin() == LogOrigin.OVERRULED
                ? new LogPosition(LogPosition.ABANDONED, position().last())
                : position();
    }

    private void sendMembershipState(PeerId peer) {
        // A peer that holds a restored backup reports an empty log, because the backup is not part of the receiver's
        // history. Otherwise a receiver that runs with --accept-loss could pick this peer as the one with the newest
        // data.
        LogPosition position = bootstrap.holdsBackup() ? new LogPosition(0, Zxid.ZERO) : recoveryRank();
        MembershipState state =
                voterTracker.stateFor(peer, bootstrap.isVoter(), promised(), serves, position, recovery.isAccepted());
        send(peer, state, Effect.When.DURABLE);
    }

    /** Sends this peer's current promise and configuration to all connected peers. */
    final void broadcastMembershipState() {
        linked().forEach(this::sendMembershipState);
    }

    /** See {@link VoterTracker#sharesGeneration}. */
    public final @Nullable Boolean sharesGeneration(PeerId other) {
        return voterTracker.sharesGeneration(other);
    }

    final void onMembershipState(PeerId from, MembershipState state) {
        if (!bootstrap.holdsBackup()) { // a restored peer must not adopt the old ensemble's configuration
            voterTracker.received(from, state, bootstrap.isVoter(), serves, this);
            supersession.onMembershipState(from);
            if (serves && generation().lacksHistory()) {
                startElection("");
            }
        }
    }

    /** Records that this peer started or stopped serving. */
    final void setServing(boolean now) {
        if (serves != now) {
            serves = now;
            if (now) {
                voterTracker.onServing(recovery.isAccepted(), this);
                recovery.disarm();
            }
            broadcastMembershipState(); // the message also carries this peer's current promise
        }
    }

    /** Checks the timeouts of bootstrap and unsafe recovery, and stores new addresses. Call at startup and on every tick. */
    final void recovery() {
        if (now >= recoveryTimeoutTicks) {
            bootstrap.onWaitElapsed(this);
        }
        checkClaims();
        voterTracker.rememberOwnAddresses(this);
        // The stored member list, which arrives after startup, may name peers that --ensemble does not.
        boolean knowsMembers = now > 0 || !voterTracker.awaitsMemberList();
        if (recovery.advance(survivors(), now) && knowsMembers && bootstrap.ensembleId() != 0 && !decidesAlone()) {
            forceNewEnsemble();
        }
    }

    private UnsafeRecovery.Survivors survivors() {
        return new UnsafeRecovery.Survivors(serves, ensemble.isIsolated(), recoveryRank(), voterTracker.peerStates());
    }

    private boolean decidesAlone() {
        return bootstrap.isVoter()
                && voterTracker.isSoleVoter()
                && !generation().isSuperseded();
    }

    /**
     * Retries the bootstrap if this peer has no ensemble yet. Also stops this peer from serving if it is its ensemble's
     * only voter and a second ensemble lists it as a member. A sole voter is a majority by itself, so the majority rule
     * cannot prevent that split brain.
     */
    private void checkClaims() {
        if (bootstrap.membership() == Membership.NONE) {
            bootstrap.start(this);
            if (bootstrap.isVoter()) {
                startElection("");
            }
        }
        boolean claimed = bootstrap.isVoter() && ensemble.foreign().isClaimed() && voterTracker.isSoleVoter();
        if (claimed != (suspension != null)) {
            suspension = claimed ? ensemble.foreign().whySuspended() : null;
            startElection("");
        }
    }

    /**
     * Unsafe recovery ({@code --accept-loss}): makes this peer the only voter. Any committed writes that this peer does
     * not have are lost.
     */
    private void forceNewEnsemble() {
        voterTracker.forceNewEnsemble(promiseFarAhead(), this);
        bootstrap.forceVote(this);
        startElection(
                "--accept-loss: this peer is now the only voter, with data up to "
                        + position().last()
                        + ". Remove or replace the lost peers with `fluxkeeper ensemble`; until then, this peer yields to them if they serve");
    }

    /** Empty if the ensemble has continued without this peer, because the newest data is then elsewhere. */
    final String newestPeerNote() {
        return isSuperseded() || generation().lacksHistory() ? "" : recovery.newestPeerNote(survivors());
    }

    // ---- persisted membership state

    /** Starts a membership change by entering the joint configuration with {@code next}. Called by the leader. */
    public final void enterJointConfig(VoterSet next) {
        voterTracker.enterJoint(next, this);
    }

    public final void commitConfig(VoterSet next) {
        voterTracker.commitConfig(next, this);
    }

    /** Whether the latest membership state is durable. */
    public final boolean isMembershipDurable() {
        return log().isDurable(membershipBatch);
    }

    @Override
    public final long promised() {
        return log().promisedNumber();
    }

    @Override
    public final Zxid lastCommitted() {
        return log().committed();
    }

    @Override
    public final void persistMembership(PersistedMembership memory) {
        membershipBatch = log().persistMembership(memory);
        JointConfig members = memory.members();
        if (members != null && !members.equals(reportedConfig)) {
            reportedConfig = members;
            emit(new Effect.MembersChanged(members));
        }
        broadcastMembershipState();
    }

    @Override
    public final void onForcedConfigOverruled(PeerId by) {
        bootstrap.loseVote(this);
        startElection(overruledNote(by) + ". Rejoining without a vote");
    }

    @Override
    public final void onForcedConfigLeft(PeerId by) {
        startElection(overruledNote(by));
    }

    private static String overruledNote(PeerId by) {
        return "peer " + by + " reported a voting configuration that overrides the one forced by an unsafe recovery";
    }

    /** Call at startup. A crash can keep the membership file's record of an overruled log, and lose the journal's record of the vote. */
    final void loseVoteIfOverruled() {
        if (voterTracker.logOrigin() == LogOrigin.OVERRULED) {
            bootstrap.loseVote(this);
        }
    }

    @Override
    public final void onRollbackDetected(PeerId by) {
        String why = "this data directory is a copy or was rolled back (peer " + by
                + " has seen a later start of this peer). Rejoining without a vote";
        bootstrap.loseVote(this);
        startElection(why);
    }

    /** Sends the message, or does nothing if the receiver is not connected. */
    protected final void send(PeerId to, PeerMessage message, Effect.When when) {
        long link = linkTo(to);
        if (link != 0) {
            emit(new Effect.Send(to, link, message, when));
        }
    }

    private void sendMembershipStatus(PeerId peer) {
        send(peer, bootstrap.status(), Effect.When.DURABLE);
    }

    /** Closes the connection to the given peer, so that both peers start over on a new connection. */
    public final void disconnect(PeerId peer, String reason) {
        long link = linkTo(peer);
        if (link != 0) {
            emit(new Effect.Disconnect(peer, link, reason));
        }
    }

    @Override
    public final void recordMembership(MembershipMark mark) {
        // Distinguish regaining a vote from bootstrapping. This peer regains its vote if it already has a voting
        // configuration or was a learner. Both checks are needed: a learner may have no configuration, because peers of
        // early releases do not send one.
        boolean regained = mark.membership() == Membership.FOUNDED && (wasLearner || voterTracker.members() != null);
        wasLearner = mark.membership() == Membership.LEARNER;
        write(mark);
        if (mark.membership() == Membership.FOUNDED) {
            voterTracker.onBootstrapped(this);
            if (regained) {
                voterTracker.onVoteRegained(this);
            }
        }
        broadcastMembershipState();
        linked().forEach(this::sendMembershipStatus);
    }

    @Override
    public final void reject(PeerId peer, String reason) {
        disconnect(peer, reason);
    }

    private static final class NoEffects implements Effects {
        @Override
        public void emit(Effect effect) {
            throw new IllegalStateException(
                    "a consensus effect was emitted while no input was being handled: " + effect);
        }

        @Override
        public long openBatch() {
            throw new IllegalStateException("a journal batch was requested while no consensus input was being handled");
        }
    }
}
