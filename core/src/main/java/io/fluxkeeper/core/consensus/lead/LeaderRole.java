package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AtomicBroadcast.Availability;
import io.fluxkeeper.core.consensus.Leadership;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.PeerHealth;
import io.fluxkeeper.core.consensus.Quorum;
import io.fluxkeeper.core.consensus.Role;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A leader and its followers. How a follower gets what it lacks, and what makes an entry committed, is the algorithm's.
 *
 * @param <F> the algorithm's followers
 */
public abstract class LeaderRole<F extends Follower> implements Leadership {
    private final LinkedPeer peer;
    private final LeaderTiming timing;
    private final TreeMap<PeerId, F> followers = new TreeMap<>();
    private final QuorumPings pings;
    private final HandingOver<F> handingOver;
    private final MembersChange members;
    private final PeerHealth health;
    private final SlowDiskDetector slowDisk;
    private boolean left;

    protected LeaderRole(LinkedPeer peer, PeerHealth health, LeaderTiming timing) {
        this.health = health;
        this.peer = peer;
        this.timing = timing;
        pings = new QuorumPings(peer, this, timing.pingTicks());
        handingOver = new HandingOver<>(peer, this, timing.handOverTicksMax());
        members = new MembersChange(peer, this);
        slowDisk = new SlowDiskDetector(timing.diskStallTicks());
    }

    // ---- what the algorithm adds

    /** What binds a message to this leadership and to the follower's stay in it. */
    protected abstract Object bondOf(F follower);

    /** The epoch, or ballot, of this leadership. */
    protected abstract long leadership();

    /** Whether there is something yet that a ping could name. */
    protected boolean mayPing() {
        return true;
    }

    protected abstract void sendPings(long round);

    /** Tells a learner that it votes from now on. */
    protected abstract void sendAdmit(F learner);

    /** Whether that follower was told that everything up to {@code last} is committed. */
    protected abstract boolean isToldOf(F follower, Zxid last);

    /** Asks it to take over, and steps down. @param note for the operator */
    protected abstract void handOverTo(F successor, String note);

    /** Sends it whatever there is to send. It may be dropped for that. */
    protected abstract void sendTo(F follower);

    /** Gives up what is held for a follower that is gone. */
    protected abstract void release(F follower);

    /** Ticks of silence after which a follower is dropped. */
    protected int patienceWith(F follower) {
        return timing.syncTicks();
    }

    /** More to do at a tick, after silent followers were dropped. */
    protected void ticked() {}

    /** Why this peer is to lead no more, after a tick; null for nothing. */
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
        left = true;
        followers.values().forEach(this::release);
        followers.clear();
        pings.loseAll();
        handingOver.end();
    }

    /** Whether this peer has stepped down since: then the caller returns at once. */
    protected final boolean hasLeft() {
        return left;
    }

    protected final boolean isHandingOver() {
        return handingOver.isUnderWay();
    }

    protected final QuorumPings pings() {
        return pings;
    }

    // ---- followers

    public final Collection<F> followers() {
        return Collections.unmodifiableCollection(followers.values());
    }

    protected final @Nullable F follower(PeerId id) {
        return followers.get(id);
    }

    /** It begins a stay. */
    protected final void add(F follower) {
        followers.put(follower.id(), follower);
    }

    /** The follower goes; a broken stay begins again on a new link. */
    public final void drop(F follower, String reason) {
        peer.disconnect(follower.id(), reason);
        forget(follower);
    }

    protected final void forget(F follower) {
        release(follower);
        endStay(follower);
    }

    /** The follower comes anew; what is held for it is kept. */
    protected final void endStay(F follower) {
        followers.remove(follower.id(), follower);
    }

    /** Who sent that; null for a message of another stay, which is a leftover. */
    protected final @Nullable F sender(PeerId from, Object bond) {
        F follower = followers.get(from);
        if (follower == null || !bond.equals(bondOf(follower))) {
            return null;
        }
        follower.heard(peer.now());
        return follower;
    }

    /** A follower that acknowledges what it was not sent has lost its way. */
    protected final boolean dropImpossible(F follower, Zxid acked) {
        if (!acked.isAfter(follower.sent())) {
            return false;
        }
        drop(follower, "follower " + follower.id() + " acknowledged " + acked + ", sent was " + follower.sent());
        return true;
    }

    protected final void answered(PeerId from, Object bond, long round, boolean diskLow) {
        F follower = sender(from, bond);
        if (follower != null) {
            pings.answered(follower, round, diskLow);
        }
    }

    /** The quorum that confirmed the round is one without the learner, for a learner is not counted. */
    final void admit(long confirmedRound) {
        for (F follower : followers.values()) {
            if (follower.isDueForAdmission(confirmedRound)) {
                follower.admitSent();
                sendAdmit(follower);
            }
        }
    }

    /** An admitted learner says so once its mark is durable; from then on it counts. */
    @Override
    public final void introduced(PeerId from) {
        F follower = followers.get(from);
        if (follower != null && peer.founding.isVoter(from)) {
            follower.becomesVoter();
        }
    }

    @Override
    public final void linkDown(PeerId other) {
        F follower = followers.get(other);
        if (follower != null) {
            forget(follower);
        }
    }

    // ---- what a quorum says

    /** The highest value that a quorum has reached, this peer with {@code own}; -1 when there are too few followers. */
    public final long quorumHighest(ToLongFunction<? super F> value, long own) {
        return peer.electorate.quorum().highest(voter -> {
            if (voter.equals(peer.self())) {
                return own;
            }
            F follower = voter(voter);
            return follower == null ? Quorum.NONE : value.applyAsLong(follower);
        });
    }

    /** Null for one that is not here, or whose word does not count. */
    private @Nullable F voter(PeerId id) {
        F follower = followers.get(id);
        return follower != null && follower.isVoter() && peer.electorate.trusts(id) ? follower : null;
    }

    final boolean isServedVoter(PeerId id) {
        F follower = voter(id);
        return follower != null && follower.isServing();
    }

    final boolean hasAcked(PeerId id, Zxid position) {
        F follower = voter(id);
        return follower != null && !position.isAfter(follower.acked());
    }

    /** Whether this peer and the voters for which it holds are a quorum. */
    public final boolean isQuorum(Predicate<? super F> holds) {
        return quorumHighest(follower -> holds.test(follower) ? 1 : 0, 1) == 1;
    }

    /** The latest tick such that a quorum, this peer included, has been heard at or after it. */
    @Override
    public final long quorumHeardAt() {
        return quorumHighest(Follower::heardAt, peer.now());
    }

    @Override
    public final int servingFollowers() {
        return (int) followers.values().stream().filter(Follower::isServing).count();
    }

    @Override
    public final boolean hasDiskRoom() {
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
    public final boolean hasDiskReserve() {
        return !health.isDiskFull() && isQuorum(each -> !health.of(each.id()).diskFull());
    }

    /** Whether they are a quorum with room, without this peer. */
    private boolean othersHaveRoom() {
        return quorumHighest(each -> each.isServing() && !each.isDiskLow() ? 1 : 0, 0) == 1;
    }

    // ---- what the replica asks

    @Override
    public final Availability availability() {
        if (!isServing()) {
            return Availability.NOT_LEADING;
        }
        if (handingOver.isUnderWay()) {
            return Availability.HANDING_OVER;
        }
        return peer.log().hasRoom() ? Availability.READY : Availability.FULL;
    }

    @Override
    public final void requestReadIndex(long token) {
        pings.request(token);
    }

    @Override
    public final void handOver(@Nullable PeerId to) {
        handingOver.begin(to);
    }

    @Override
    public final @Nullable String whyNotHandOver(@Nullable PeerId to) {
        if (!isServing()) {
            return "this peer does not lead yet";
        }
        if (handingOver.isUnderWay()) {
            return "leadership is being handed over already";
        }
        return Successors.whyNot(to, peer, followers);
    }

    // ---- time

    @Override
    public final void tick() {
        long stalled = peer.log().stalledTicks();
        if (stalled > timing.diskStallTicks()) {
            stepDown("the disk has been stalled for " + stalled + " ticks");
            return;
        }
        for (F follower : List.copyOf(followers.values())) {
            if (peer.now() - follower.heardAt() > patienceWith(follower)) {
                drop(follower, "follower " + follower.id() + " is silent");
            }
        }
        ticked();
        String reason = handingOver.isOverdue() ? "handed over, though no follower holds everything" : whyStepDown();
        if (reason != null) {
            stepDown(reason);
            return;
        }
        pings.tick();
        members.tick();
        if (isServing() && peer.isDiskLow() && othersHaveRoom()) {
            handingOver.begin(null);
        }
        if (isServing() && !handingOver.isUnderWay()) {
            handOverIfSlow();
        }
    }

    private void handOverIfSlow() {
        // Without a quorum of followers, a successor would still have to wait for this peer.
        long acked = quorumHighest(each -> each.isServing() ? each.acked().value() : Quorum.NONE, Quorum.NONE);
        slowDisk.tick(peer.log().last(), peer.log().heldDurably(), acked);
        if (acked < 0 || !slowDisk.isSlow() && !health.isStarved()) {
            return;
        }
        F successor = followers.values().stream()
                .filter(each -> !isSlow(each) && Successors.whyNot(each.id(), peer, followers) == null)
                .max(Comparator.comparing((F each) -> each.acked()).thenComparing(Follower::id))
                .orElse(null);
        if (successor != null) {
            String cause = slowDisk.isSlow()
                    ? "this peer's disk is much slower than the followers' disks. Check the disk"
                    : "this process is paused most of the time. Check its CPU limit, swapping and garbage collection";
            health.demoted();
            handingOver.begin(successor.id(), cause);
        }
    }

    final boolean isSlow(F follower) {
        return health.of(follower.id()).slow();
    }

    @Override
    public final void endOfDrain() {
        pings.endOfDrain();
        for (F follower : List.copyOf(followers.values())) {
            sendTo(follower);
        }
        handingOver.endOfDrain();
    }
}
