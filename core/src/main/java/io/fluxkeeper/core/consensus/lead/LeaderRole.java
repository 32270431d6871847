package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AtomicBroadcast.Availability;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Leadership;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.health.PeerHealth;
import io.fluxkeeper.core.consensus.health.SlowDiskDetector;
import io.fluxkeeper.core.consensus.membership.Quorum;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The leader logic common to both algorithms. Subclasses implement log replication and the commit rule.
 *
 * @param <F> the algorithm's follower type
 */
public abstract class LeaderRole<F extends Follower> implements Leadership {
    private final LinkedPeer peer;
    private final LeaderTiming timing;
    private final TreeMap<PeerId, F> followers = new TreeMap<>();
    private final QuorumPings pings;
    private final EarlyCommit earlyCommit;
    private final LeaderTransfer<F> leaderTransfer;
    private final JointConsensus members;
    private final PeerHealth health;
    private final SlowDiskDetector slowDisk;
    private boolean steppedDown;

    /** The committed voters that this leader began with, or has committed since; null if it knows no configuration. */
    private @Nullable VoterSet ownVoters;

    @SuppressWarnings("this-escape") // the parts only store the reference
    protected LeaderRole(LinkedPeer peer, PeerHealth health, LeaderTiming timing) {
        this.health = health;
        this.peer = peer;
        this.timing = timing;
        ownVoters = peer.voterTracker.committed();
        pings = new QuorumPings(peer, this, timing.pingTicks());
        earlyCommit = new EarlyCommit(peer, this);
        leaderTransfer = new LeaderTransfer<>(peer, this, timing.handOverTicksMax());
        members = new JointConsensus(peer, this);
        slowDisk = new SlowDiskDetector(timing.diskStallTicks());
    }

    // ---- hooks for the algorithm

    /**
     * Returns the token that this follower's messages must carry. The token identifies both this leadership and the
     * follower's current session, so the leader can ignore messages from older sessions.
     */
    protected abstract Object sessionOf(F follower);

    /** The epoch or ballot of this leadership. */
    protected abstract long leadership();

    /** Whether pings can be sent yet. A ping carries the leader's epoch or ballot, which must be chosen first. */
    protected boolean mayPing() {
        return true;
    }

    protected abstract void sendPings(long round);

    /** Promotes a learner to voter. */
    protected abstract void sendAdmit(F learner);

    /** Whether the follower was told that all entries up to {@code last} are committed. */
    protected abstract boolean knowsCommitted(F follower, Zxid last);

    /**
     * Asks the successor to take over, and steps down.
     *
     * @param note the reason to show to the operator
     */
    protected abstract void transferTo(F successor, String note);

    /** Sends pending entries and commits to the follower. May drop a follower that lags too far. */
    protected abstract void sendTo(F follower);

    /** Releases the resources held for a follower that has left. */
    protected abstract void release(F follower);

    /** The number of ticks without a message after which the follower is dropped. */
    protected int timeoutFor(F follower) {
        return timing.syncTicks();
    }

    /** Called on every tick, after timed-out followers have been dropped. */
    protected void ticked() {}

    /** Called on every tick. Returns the reason why this leader must step down, or null. */
    protected abstract @Nullable String whyStepDown();

    protected abstract void stepDown(String reason);

    // ---- the role

    @Override
    public final Role role() {
        return Role.LEADING;
    }

    @Override
    public final PeerId leader() {
        return peer.self();
    }

    @Override
    public void leave() {
        steppedDown = true;
        followers.values().forEach(this::release);
        followers.clear();
        pings.failAll();
        leaderTransfer.end();
    }

    /** Whether this peer has stepped down, in which case the caller must return immediately. */
    protected final boolean hasSteppedDown() {
        return steppedDown;
    }

    protected final boolean isTransferringLeadership() {
        return leaderTransfer.isInProgress();
    }

    public final QuorumPings pings() {
        return pings;
    }

    public final EarlyCommit earlyCommit() {
        return earlyCommit;
    }

    // ---- followers

    public final Collection<F> followers() {
        return Collections.unmodifiableCollection(followers.values());
    }

    protected final @Nullable F follower(PeerId id) {
        return followers.get(id);
    }

    /** Starts a follower session. */
    protected final void add(F follower) {
        followers.put(follower.id(), follower);
    }

    /** Removes the follower and closes its connection, so that the follower reconnects and joins again. */
    public final void drop(F follower, String reason) {
        peer.disconnect(follower.id(), reason);
        forget(follower);
    }

    protected final void forget(F follower) {
        release(follower);
        endSession(follower);
    }

    /** Ends the session of a follower that is rejoining, but keeps the resources held for it. */
    protected final void endSession(F follower) {
        followers.remove(follower.id(), follower);
    }

    /** Returns the follower that sent a message and marks it as alive; null if the message is from an old session. */
    protected final @Nullable F sender(PeerId from, Object session) {
        F follower = followers.get(from);
        if (follower == null || !session.equals(sessionOf(follower))) {
            return null;
        }
        follower.markAlive(peer.now());
        return follower;
    }

    /**
     * Drops the follower if it acknowledged entries that were never sent to it. Returns whether the follower was
     * dropped.
     */
    protected final boolean dropIfAckInvalid(F follower, Zxid acked) {
        if (!acked.isAfter(follower.sent())) {
            return false;
        }
        drop(
                follower,
                "follower " + follower.id() + " acknowledged zxid " + acked + ", but was only sent entries up to "
                        + follower.sent());
        return true;
    }

    protected final void answered(PeerId from, Object session, long round, boolean diskLow) {
        F follower = sender(from, session);
        if (follower != null) {
            pings.answered(follower, round, diskLow);
        }
    }

    /**
     * Promotes the learners that were waiting for this ping round. Learners never count toward a quorum, so no learner
     * can confirm its own promotion.
     */
    final void promoteLearners(long confirmedRound) {
        for (F follower : followers.values()) {
            if (follower.isDueForPromotion(confirmedRound)) {
                checkMayDecide();
                follower.admitSent();
                sendAdmit(follower);
            }
        }
    }

    /**
     * Starts counting a promoted learner as a voter. The leader does so only when the learner reports its new
     * membership status, because that report proves that the promotion is durable on the learner's disk.
     */
    @Override
    public final void onMembershipStatus(PeerId from) {
        F follower = followers.get(from);
        if (follower != null && peer.bootstrap.isVoter(from)) {
            follower.onPromotionConfirmed();
        }
    }

    @Override
    public final void linkDown(PeerId other) {
        F follower = followers.get(other);
        if (follower != null) {
            forget(follower);
        }
    }

    // ---- quorums

    /**
     * Stops the peer unless a quorum's answers still prove something to this leader. Call before each decision that rests on
     * them: a commit, a read index, the admission of a learner, or a change of the voters.
     */
    public final void checkMayDecide() {
        if (steppedDown || peer.promised() != leadership() || !peer.bootstrap.isVoter()) {
            throw new Invariant.Broken(
                    "the leader of epoch " + leadership() + " must decide nothing more: it has stepped"
                            + " down, lost its vote or promised another epoch (" + peer.promised() + ")");
        }
        VoterSet counted = peer.voterTracker.committed();
        if (ownVoters != null && (counted == null || !ownVoters.peers().equals(counted.peers()))) {
            throw new Invariant.Broken("the leader of epoch " + leadership() + " must not count in " + counted
                    + ", which it has not committed");
        }
    }

    final void commitConfig(VoterSet next) {
        checkMayDecide();
        peer.commitConfig(next);
        ownVoters = next;
    }

    /**
     * Returns the highest value that a quorum of peers has reached; -1 if there is no quorum.
     *
     * @param value returns a follower's value
     * @param own the leader's value
     */
    public final long quorumHighest(ToLongFunction<? super F> value, long own) {
        return peer.voterTracker.quorum().highest(voter -> {
            if (voter.equals(peer.self())) {
                return own;
            }
            F follower = voter(voter);
            return follower == null ? Quorum.NONE : value.applyAsLong(follower);
        });
    }

    /** Returns the follower with this id; null if there is no such follower or its vote does not count. */
    private @Nullable F voter(PeerId id) {
        F follower = followers.get(id);
        return follower != null && follower.isVoter() && peer.voterTracker.trusts(id) ? follower : null;
    }

    final boolean isServedVoter(PeerId id) {
        F follower = voter(id);
        return follower != null && follower.isServing();
    }

    /** Whether this leader and that one follower are a quorum, in every voter set of the current configuration. */
    final boolean isQuorumWith(PeerId id) {
        return isServing()
                && isServedVoter(id)
                && peer.voterTracker.quorum().isReachedWhere(voter -> voter.equals(id) || voter.equals(peer.self()));
    }

    final boolean hasAcked(PeerId id, Zxid position) {
        F follower = voter(id);
        return follower != null && !position.isAfter(follower.acked());
    }

    /** Whether this peer and the voters that match the predicate form a quorum. */
    public final boolean isQuorum(Predicate<? super F> holds) {
        return quorumHighest(follower -> holds.test(follower) ? 1 : 0, 1) == 1;
    }

    /**
     * The tick of this leader's last contact with a quorum. Since that tick, the leader has heard from enough followers
     * to form a quorum with them.
     */
    @Override
    public final long quorumHeardAt() {
        return quorumHighest(Follower::heardAt, peer.now());
    }

    @Override
    public final Map<PeerId, Boolean> servingFollowers() {
        return followers.values().stream()
                .filter(Follower::isServing)
                .collect(Collectors.toMap(Follower::id, Follower::isVoter));
    }

    @Override
    public final boolean hasDiskSpace() {
        if (peer.isDiskLow()) {
            return false;
        }
        for (F follower : followers.values()) {
            if (follower.isVoter() && follower.isDiskLow()) {
                return isQuorum(each -> !each.isDiskLow());
            }
        }
        return true;
    }

    @Override
    public final long highestOfQuorum(ToLongFunction<PeerId> value) {
        return quorumHighest(follower -> value.applyAsLong(follower.id()), value.applyAsLong(peer.self()));
    }

    @Override
    public final boolean hasDiskReserve() {
        return !health.isDiskFull() && isQuorum(each -> !health.of(each.id()).diskFull());
    }

    /** Whether the followers with enough free disk space form a quorum without this peer. */
    private boolean othersHaveDiskSpace() {
        return quorumHighest(each -> each.isServing() && !each.isDiskLow() ? 1 : 0, 0) == 1;
    }

    // ---- calls from the replica

    @Override
    public final Availability availability() {
        if (!isServing()) {
            return Availability.NOT_LEADING;
        }
        if (leaderTransfer.isInProgress()) {
            return Availability.HANDING_OVER;
        }
        return peer.log().hasCapacity() ? Availability.READY : Availability.FULL;
    }

    @Override
    public final void requestReadIndex(long token, @Nullable PeerId follower) {
        if (follower != null && isQuorumWith(follower)) {
            // Since the read began, both peers have been in this leadership, so no newer leader had a quorum by then.
            checkMayDecide();
            peer.emit(new Effect.ReadIndexReady(token, earlyCommit.possiblyCommitted()));
        } else {
            pings.request(token);
        }
    }

    @Override
    public final void transferLeadership(@Nullable PeerId to) {
        leaderTransfer.begin(to);
    }

    @Override
    public final @Nullable String whyNoLeaderTransfer(@Nullable PeerId to) {
        if (!isServing()) {
            return "this peer is not an established leader yet";
        }
        if (leaderTransfer.isInProgress()) {
            return "a leader transfer is already in progress";
        }
        return SuccessorCheck.whyNot(to, peer, followers);
    }

    // ---- timeouts

    @Override
    public final void tick() {
        long stalled = peer.log().stalledTicks();
        if (stalled > timing.diskStallTicks()) {
            stepDown("the disk has been stalled for " + stalled + " ticks (limit: timing.diskStallTicks)");
            return;
        }
        for (F follower : List.copyOf(followers.values())) {
            if (peer.now() - follower.heardAt() > timeoutFor(follower)) {
                drop(follower, "follower " + follower.id() + " timed out");
            }
        }
        ticked();
        String reason =
                leaderTransfer.isOverdue() ? "leader transfer timed out before any follower caught up" : whyStepDown();
        if (reason == null && pings.isQuorumLagging(timing.syncTicks())) {
            reason = "heartbeat timeout: a quorum of followers answers only with a long delay";
            // Otherwise they would keep following until the backlog of old pings has trickled through.
            for (PeerId follower : followers.keySet()) {
                peer.disconnect(follower, reason);
            }
        }
        if (reason != null) {
            stepDown(reason);
            return;
        }
        pings.tick();
        members.tick();
        earlyCommit.tick();
        if (isServing() && peer.isDiskLow() && othersHaveDiskSpace()) {
            leaderTransfer.begin(null);
        }
        if (isServing() && !leaderTransfer.isInProgress()) {
            transferIfSlow();
        }
    }

    private void transferIfSlow() {
        // Find the zxid that a quorum has acknowledged without counting this leader. If the followers cannot form a
        // quorum on their own, a leader transfer does not help: the successor would still have to wait for this peer.
        long acked = quorumHighest(each -> each.isServing() ? each.acked().value() : Quorum.NONE, Quorum.NONE);
        slowDisk.tick(peer.log().last(), peer.log().lastDurable(), acked);
        if (acked < 0 || !slowDisk.isSlow() && !health.isStarved()) {
            return;
        }
        F successor = followers.values().stream()
                .filter(each -> !isSlow(each) && SuccessorCheck.whyNot(each.id(), peer, followers) == null)
                .max(Comparator.comparing((F each) -> each.acked()).thenComparing(Follower::id))
                .orElse(null);
        if (successor != null) {
            String cause = slowDisk.isSlow()
                    ? "this peer's disk is much slower than the followers' disks. Check the disk"
                    : "this process is paused most of the time. Check for CPU throttling, swapping and long"
                            + " garbage collections";
            health.demoted();
            leaderTransfer.begin(successor.id(), cause);
        }
    }

    final boolean isSlow(F follower) {
        return health.of(follower.id()).slow();
    }

    @Override
    public final void endOfBatch() {
        pings.endOfBatch();
        for (F follower : List.copyOf(followers.values())) {
            sendTo(follower);
        }
        earlyCommit.endOfBatch();
        leaderTransfer.endOfBatch();
    }
}
