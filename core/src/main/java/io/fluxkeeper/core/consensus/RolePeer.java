package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.health.HealthReport;
import io.fluxkeeper.core.consensus.health.PeerHealth;
import io.fluxkeeper.core.consensus.log.BroadcastLog;
import io.fluxkeeper.core.consensus.membership.ContinuityCheck;
import io.fluxkeeper.core.consensus.membership.Eligibility;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import io.fluxkeeper.core.consensus.membership.MembershipStatus;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.value.BlobSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The base class of both consensus algorithms. It dispatches inputs to the current role, switches roles, and emits
 * status changes.
 *
 * @param <R> the algorithm's role type
 */
public abstract class RolePeer<R extends PeerRole> implements AtomicBroadcast {
    private final LinkedPeer peer;
    private final BroadcastLog log;
    private final PeerHealth health;
    private final Input.Handler inputs = new Inputs();
    private @Nullable R role;
    private boolean started;
    /** The reason for the last role change, shown while this peer is not serving; may be empty. */
    private String note;
    /** The last status emitted; null until the first input has been handled. */
    private Effect.@Nullable Status lastStatus;

    /**
     * Creates a peer that has no role until {@link #setInitialRole} is called.
     *
     * @param note the initial reason why this peer is not serving
     */
    protected RolePeer(LinkedPeer peer, int diskStallTicks, String note) {
        this.health = new PeerHealth(peer, diskStallTicks);
        this.peer = peer;
        this.log = peer.log();
        this.note = note;
    }

    // ---- hooks for the algorithm

    /** Handles a message from another peer. Not called for messages from a connection that has since closed. */
    protected abstract void received(PeerId from, PeerMessage message);

    /** Called when a connection to another peer is established and the handshake messages have been sent. */
    protected abstract void linkedUp(PeerId other);

    /** Handles {@link Input.SnapshotPinned}. */
    protected abstract void snapshotPinned(Input.SnapshotPinned pinned);

    protected abstract void snapshotReleased(Input.SnapshotReleased released);

    /** Returns whether the current role accepts the snapshot. */
    protected abstract boolean snapshotFetched(Input.SnapshotFetched fetched);

    protected abstract void snapshotFetchFailed(Input.SnapshotFetchFailed failed);

    /** The epoch or ballot to report: that of the current leader, or the latest known if there is no leader. */
    protected abstract long epoch();

    /**
     * Whether this peer is certain that it has not missed an unsafe recovery before the given epoch or ballot. Either
     * of two conditions is sufficient. First, the epoch (or ballot round) is below 1,000, whereas an unsafe recovery
     * adds at least 1,000. Second, this peer has itself accepted entries from a leader with the same or a higher epoch
     * or ballot.
     *
     * @param leadership the epoch or ballot in which a configuration was proposed
     */
    protected abstract boolean rulesOutMissedRecovery(long leadership);

    /** Called when another peer has sent its voting configuration. */
    protected void onMembershipState(PeerId from) {}

    /** Called on every tick, before the role's {@code tick}. */
    protected void ticked() {}

    /** Called when the connection to another peer closes, before the role is notified. */
    protected void unlinked(PeerId other) {}

    /** Called at the end of an input batch, after the role is notified. */
    protected void onBatchEnd() {}

    // ---- roles

    /** Sets the initial role, which is entered when the first input is handled. */
    protected final void setInitialRole(R first) {
        role = first;
    }

    protected final R current() {
        R present = role;
        if (present == null) {
            throw new IllegalStateException(
                    "the consensus role is not set: call setInitialRole() before handling any input");
        }
        return present;
    }

    /**
     * Switches to the next role. The old role is inactive after this call, so if the old role is the caller, it must
     * return immediately.
     */
    protected final void become(R next) {
        current().leave();
        role = next;
        emitStatus();
        next.enter();
    }

    protected final void note(String reason) {
        note = reason;
    }

    protected final PeerHealth health() {
        return health;
    }

    private @Nullable Leadership leadership() {
        return role instanceof Leadership leading ? leading : null;
    }

    // ---- inputs

    @Override
    public final void handle(Input input, Effects effects) {
        begin(effects);
        input.handledBy(inputs);
        emitStatus();
    }

    private void begin(Effects effects) {
        peer.begin(effects);
        if (!started) {
            started = true;
            emitStatus();
            // At startup, apply the entries that are already known to be committed. The other entries must wait until a
            // leader commits them.
            log.deliver();
            peer.loseVoteIfOverruled();
            peer.bootstrap.start(peer);
            current().enter();
            peer.recovery();
        }
    }

    /** Whether the event is from an earlier connection to that peer, which is normal after a reconnect. */
    private boolean isStaleLink(PeerId from, long link) {
        return peer.linkTo(from) != link;
    }

    private void linkDown(PeerId other, long link) {
        if (!isStaleLink(other, link)) {
            peer.linkDown(other);
            health.linkDown(other);
            peer.leaderTimeout().linkDown(other);
            unlinked(other);
            current().linkDown(other);
        }
    }

    /**
     * Merges another peer's configuration. A leadership ends when it hears of a commit that it did not make: a successor
     * may have made it, and the answers that this leader has collected prove nothing about the new voters.
     */
    private void receivedMembershipState(PeerId from, MembershipState state) {
        VoterSet before = peer.voterTracker.committed();
        peer.onMembershipState(from, state);
        if (leadership() != null && !Objects.equals(before, peer.voterTracker.committed())) {
            peer.startElection("peer " + from + " reported voters that another leader has committed");
        }
        onMembershipState(from);
    }

    /** Handles a peer's report of its membership status. */
    protected final void onMembershipStatus(PeerId from, MembershipStatus membershipStatus) {
        peer.bootstrap.heard(from, membershipStatus, peer);
        current().onMembershipStatus(from);
    }

    // ---- calls from the replica

    @Override
    public final boolean hasMoreToDo() {
        return log.hasMoreToDeliver();
    }

    @Override
    public final Availability availability() {
        Leadership leading = leadership();
        return leading == null ? Availability.NOT_LEADING : leading.availability();
    }

    @Override
    public final boolean hasDiskSpace() {
        Leadership leading = leadership();
        return leading == null ? !peer.isDiskLow() : leading.hasDiskSpace();
    }

    @Override
    public final long highestOfQuorum(ToLongFunction<PeerId> value) {
        Leadership leading = leadership();
        return leading == null ? -1 : leading.highestOfQuorum(value);
    }

    @Override
    public final boolean hasDiskReserve() {
        Leadership leading = leadership();
        return leading == null
                ? health.expectsDiskReserve(lastStatus == null ? null : lastStatus.leader(), members())
                : leading.hasDiskReserve();
    }

    @Override
    public final void storeBehind(boolean behind) {
        health.storeBehind(behind);
    }

    @Override
    public final Lineage resolve(Lineage compared) {
        return switch (compared) {
            case HAS_LAST_CHANGE -> peer.mayBeOfAnotherGeneration() ? Lineage.UNKNOWN : Lineage.GOES_ON;
            case CONSISTENT ->
                ContinuityCheck.isUnbroken(peer, RolePeer.this::rulesOutMissedRecovery) ? Lineage.GOES_ON : compared;
            case GOES_ON, LACKS_CHANGES, UNKNOWN -> compared;
        };
    }

    @Override
    public final boolean transfersAllowWrites() {
        return leadership() == null || log.retention().transfersAllowWrites();
    }

    @Override
    public final @Nullable Zxid propose(byte[] payload, Effects effects) {
        begin(effects);
        Leadership leading = leadership();
        if (leading == null || leading.availability() != Availability.READY) {
            return null;
        }
        Zxid zxid = leading.propose(payload);
        emitStatus();
        return zxid;
    }

    @Override
    public final void requestReadIndex(long token, @Nullable PeerId follower, Effects effects) {
        begin(effects);
        Leadership leading = leadership();
        if (leading == null) {
            peer.emit(new Effect.ReadIndexLost(token));
        } else {
            leading.requestReadIndex(token, follower);
        }
    }

    @Override
    public final Effect.Status status() {
        R present = current();
        PeerId leader = present.leader();
        // A disk stall normally stops this peer from serving, with two exceptions. A leader steps down instead of
        // reporting the stall here. A single-peer ensemble keeps serving, because its clients have no other peer to
        // use.
        boolean loading = health.isLoadingSnapshot();
        String stall = present.role() == Role.LEADING && !loading ? null : health.stallReason();
        boolean stalled = loading || stall != null && !peer.ensemble.others().isEmpty();
        boolean serving = present.isServing() && !stalled;
        return new Effect.Status(
                present.role(),
                peer.bootstrap.membership(),
                epoch(),
                leader,
                leader == null ? 0 : peer.linkTo(leader),
                serving,
                serving ? null : stalled ? stall + (note.isEmpty() ? "" : " (" + note + ")") : noteOf(present),
                stalled);
    }

    private @Nullable String noteOf(R present) {
        return peer.ensemble.withAddresses(
                peer.bootstrap.note(whyNotServing(present), peer.voterTracker.quorum(), peer::newestPeerNote));
    }

    private String whyNotServing(R present) {
        Eligibility eligibility = peer.eligibility();
        String restriction = eligibility.reason() == null ? "" : peer.explain(eligibility.reason());
        String known = eligibility.isExcluded() ? restriction : present.whyNotServing();
        String cause = restriction.isEmpty() ? peer.voterTracker.missingQuorumNote() : restriction;
        String reason = !known.isEmpty() ? known : !cause.isEmpty() ? cause : note;
        return reason.isEmpty() ? peer.voterTracker.missingMembersNote() : reason;
    }

    /**
     * Emits the status if it has changed. This method runs after every input. Call it earlier if the replica must see
     * the new status before the input's remaining effects.
     */
    protected final void emitStatus() {
        Effect.Status status = status();
        if (status.serving()) {
            note = ""; // clear the old reason, so that it is not reported for a later outage
        }
        if (!status.equals(lastStatus)) {
            lastStatus = status;
            peer.emit(new Effect.StatusChanged(status));
            peer.setServing(current().isServing()); // a follower with a stalled disk still counts as serving here
        }
    }

    @Override
    public final @Nullable String ensembleId() {
        long id = peer.bootstrap.ensembleId();
        // A founding peer may still adopt another peer's proposal.
        return id == 0 || peer.bootstrap.membership() == Membership.FOUNDING ? null : Long.toHexString(id);
    }

    @Override
    public final Zxid lastLogged() {
        return log.last();
    }

    @Override
    public final Zxid lastCommitted() {
        return log.committed();
    }

    @Override
    public final void leaveLargeEntriesIn(BlobSource journal) {
        log.retention().history().offloadBlobsTo(journal);
    }

    @Override
    public final void entryLost(Zxid zxid) {
        log.retention().entryLost(zxid);
    }

    @Override
    public final void releaseEntries(Zxid upTo) {
        log.retention().release(upTo);
    }

    @Override
    public final void prepareTrim() {
        log.prepareTrim();
    }

    @Override
    public final Zxid lastTrimmed() {
        return log.retention().history().base();
    }

    @Override
    public final @Nullable JointConfig members() {
        return peer.voterTracker.members();
    }

    @Override
    public final List<VoterSet> voterSetsInUse() {
        return peer.voterTracker.voterSetsInUse();
    }

    @Override
    public final boolean mayBeReplaced() {
        return peer.mayBeReplaced();
    }

    @Override
    public final long quorumHeardTick() {
        Leadership leading = leadership();
        return leading == null ? -1 : leading.quorumHeardAt();
    }

    @Override
    public final Map<PeerId, Boolean> servingFollowers() {
        Leadership leading = leadership();
        return leading == null ? Map.of() : leading.servingFollowers();
    }

    @Override
    public final @Nullable String whyNoLeaderTransfer(@Nullable PeerId to) {
        Leadership leading = leadership();
        return leading == null ? AtomicBroadcast.super.whyNoLeaderTransfer(to) : leading.whyNoLeaderTransfer(to);
    }

    private final class Inputs implements Input.Handler {
        @Override
        public void onTick() {
            peer.tick();
            log.retention().tick(peer.now());
            boolean follows = current().role() == Role.FOLLOWING && current().isServing();
            health.tick(follows ? current().leader() : null);
            peer.leaderTimeout().tick(peer.now(), follows ? current().leader() : null);
            ticked();
            current().tick();
            peer.recovery();
        }

        @Override
        public void onReceived(Input.Received received) {
            if (isStaleLink(received.from(), received.link())) {
                return;
            }
            peer.leaderTimeout().heard(received.from(), received.message().lane(), peer.now());
            if (received.message() instanceof MembershipState membershipState) {
                receivedMembershipState(received.from(), membershipState);
            } else if (received.message() instanceof HealthReport report) {
                health.received(received.from(), report);
            } else {
                received(received.from(), received.message());
            }
        }

        @Override
        public void onEndOfBatch() {
            current().endOfBatch();
            onBatchEnd();
            log.endOfBatch();
        }

        @Override
        public void onPersisted(Input.Persisted persisted) {
            log.persisted(persisted.batch());
            current().persisted();
        }

        @Override
        public void onLinkUp(Input.LinkUp up) {
            PeerId other = up.peer();
            long before = peer.linkTo(other);
            if (before != 0) {
                linkDown(other, before);
            }
            peer.linkUp(up);
            health.linkUp(up);
            linkedUp(other);
        }

        @Override
        public void onLinkDown(Input.LinkDown down) {
            linkDown(down.peer(), down.link());
        }

        @Override
        public void onDuplicateId(Input.DuplicateId duplicate) {
            peer.onDuplicateId(duplicate);
        }

        @Override
        public void onExcluded(Input.Excluded excluded) {
            peer.onExcluded(excluded);
        }

        @Override
        public void onCheckpointed(Input.Checkpointed state) {
            log.checkpointed(state.zxid());
        }

        @Override
        public void onSnapshotPinned(Input.SnapshotPinned pinned) {
            snapshotPinned(pinned);
        }

        @Override
        public void onSnapshotReleased(Input.SnapshotReleased released) {
            snapshotReleased(released);
        }

        @Override
        public void onSnapshotFetched(Input.SnapshotFetched fetched) {
            if (!snapshotFetched(fetched.of(resolve(fetched.lineage())))) {
                peer.emit(new Effect.DiscardSnapshot(fetched.transfer(), fetched.file()));
            }
        }

        @Override
        public void onSnapshotFetchFailed(Input.SnapshotFetchFailed failed) {
            snapshotFetchFailed(failed);
        }

        @Override
        public void onSnapshotProgress(Input.SnapshotProgress progress) {
            peer.snapshotProgressed();
        }

        @Override
        public void onSnapshotLoading(Input.SnapshotLoading loading) {
            health.loadingSnapshot(loading.active());
        }

        @Override
        public void onDiskSpace(Input.DiskSpace disk) {
            peer.diskSpace(disk.room());
            log.retention().diskLow(peer.isDiskLow());
        }

        @Override
        public void onProcessPaused(Input.ProcessPaused paused) {
            health.paused(paused.percent());
        }

        @Override
        public void onMemberListStored(Input.MemberListStored written) {
            peer.onMemberListStored(written);
        }

        @Override
        public void onTransferLeadership(Input.TransferLeadership request) {
            Leadership leading = leadership();
            if (leading == null) {
                peer.emit(new Effect.LeaderTransferDone());
            } else {
                leading.transferLeadership(request.to());
            }
        }
    }
}
