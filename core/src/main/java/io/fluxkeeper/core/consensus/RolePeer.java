package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.value.ValueSource;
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
    /** The last status emitted; null before the first step. */
    private Effect.@Nullable Status told;

    /** @param note the initial reason why this peer is not serving */
    protected RolePeer(LinkedPeer peer, int diskStallTicks, String note) {
        this.health = new PeerHealth(peer, diskStallTicks);
        this.peer = peer;
        this.log = peer.log();
        this.note = note;
    }

    // ---- hooks for the algorithm

    /** Handles a message from a link that is still up. */
    protected abstract void received(PeerId from, PeerMessage message);

    /** Called when a link is up and the handshake messages have been sent. */
    protected abstract void linkedUp(PeerId other);

    /** Handles {@link Input.StatePinned}. The next three methods also handle the inputs that they are named after. */
    protected abstract void statePinned(Input.StatePinned pinned);

    protected abstract void stateReleased(Input.StateReleased released);

    /** Returns whether the current role accepts the snapshot. */
    protected abstract boolean stateFetched(Input.StateFetched fetched);

    protected abstract void stateFetchFailed(Input.StateFetchFailed failed);

    /** The epoch or ballot to report: that of the current leader, or the latest known if there is no leader. */
    protected abstract long epoch();

    /**
     * Whether a configuration proposed in this epoch or ballot rules out an unsafe recovery that this peer has missed.
     * That is so if the number is too low to follow an unsafe recovery, or if this peer has since accepted entries from
     * a leader at least as new.
     */
    protected abstract boolean precedesAnyLoss(long leadership);

    /** Called when a peer has sent its configuration. */
    protected void greeted(PeerId from) {}

    /** Called on every tick, before the role's {@code tick}. */
    protected void ticked() {}

    /** Called when a link goes down, before the role is notified. */
    protected void unlinked(PeerId other) {}

    /** Called at the end of an input batch, after the role is notified. */
    protected void drained() {}

    // ---- roles

    /** Sets the initial role, which is entered in the first step. */
    protected final void beginAs(R first) {
        role = first;
    }

    protected final R current() {
        R present = role;
        if (present == null) {
            throw new IllegalStateException("the initial role must be set before the first step");
        }
        return present;
    }

    /** Switches to the next role. A role that triggers this must return immediately afterwards. */
    protected final void become(R next) {
        current().leave();
        role = next;
        tellStatus();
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
        tellStatus();
    }

    private void begin(Effects effects) {
        peer.begin(effects);
        if (!started) {
            started = true;
            tellStatus();
            // Apply entries known to be committed now; the rest must wait for a leader.
            log.deliver();
            peer.founding.start(peer);
            current().enter();
            peer.rescue();
        }
    }

    /** Whether the event is from an old link, which is normal after a reconnect. */
    private boolean ignoreStaleLink(PeerId from, long link) {
        return peer.linkTo(from) != link;
    }

    private void linkDown(PeerId other, long link) {
        if (!ignoreStaleLink(other, link)) {
            peer.linkDown(other);
            health.linkDown(other);
            unlinked(other);
            current().linkDown(other);
        }
    }

    /** Handles a peer's report of its membership status. */
    protected final void introduced(PeerId from, Introduction introduction) {
        peer.founding.heard(from, introduction, peer);
        current().introduced(from);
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
    public final boolean hasDiskRoom() {
        Leadership leading = leadership();
        return leading == null || leading.hasDiskRoom();
    }

    @Override
    public final boolean hasDiskReserve() {
        Leadership leading = leadership();
        return leading == null || leading.hasDiskReserve();
    }

    @Override
    public final void storeBehind(boolean behind) {
        health.storeBehind(behind);
    }

    @Override
    public final boolean hasTransferRoom() {
        return leadership() == null || log.retention().hasTransferRoom();
    }

    @Override
    public final @Nullable Zxid propose(byte[] payload, Effects effects) {
        begin(effects);
        Leadership leading = leadership();
        if (leading == null || leading.availability() != Availability.READY) {
            return null;
        }
        Zxid zxid = leading.propose(payload);
        tellStatus();
        return zxid;
    }

    @Override
    public final void requestReadIndex(long token, Effects effects) {
        begin(effects);
        Leadership leading = leadership();
        if (leading == null) {
            peer.emit(new Effect.ReadIndexLost(token));
        } else {
            leading.requestReadIndex(token);
        }
    }

    @Override
    public final Effect.Status status() {
        R present = current();
        PeerId leader = present.leader();
        // A stalled leader steps down instead, and a single peer keeps serving because its clients have no alternative.
        String stall = present.role() == Role.LEADING ? null : health.stallReason();
        boolean stalled = stall != null && !peer.ensemble.others().isEmpty();
        boolean serving = present.isServing() && !stalled;
        return new Effect.Status(
                present.role(),
                peer.founding.membership(),
                epoch(),
                leader,
                leader == null ? 0 : peer.linkTo(leader),
                serving,
                serving ? null : stalled ? stall + (note.isEmpty() ? "" : " (" + note + ")") : noteOf(present),
                stalled);
    }

    private @Nullable String noteOf(R present) {
        return peer.ensemble.withAddresses(
                peer.founding.note(whyNotServing(present), peer.electorate.quorum(), peer::whoHasMost));
    }

    private String whyNotServing(R present) {
        String gone = peer.electorate.goneNote();
        String known = gone.isEmpty() ? present.whyNotServing() : gone;
        String rescue = peer.rescueNote();
        String reason = !known.isEmpty() ? known : !rescue.isEmpty() ? rescue : note;
        return reason.isEmpty() ? peer.electorate.leftOutNote() : reason;
    }

    /** Emits the status if it changed. Runs after every step; call it earlier if other effects depend on the change. */
    protected final void tellStatus() {
        Effect.Status status = status();
        if (status.serving()) {
            note = ""; // clear the old reason, so that it is not reported for a later outage
        }
        if (!status.equals(told)) {
            told = status;
            peer.emit(new Effect.StatusChanged(status));
            peer.servesNow(current().isServing()); // a stalled follower still has a leader
        }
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
    public final void leaveLargeEntriesIn(ValueSource journal) {
        log.retention().history().leaveLargeOnesIn(journal);
    }

    @Override
    public final void entryLost(Zxid zxid) {
        log.retention().entryLost(zxid);
    }

    @Override
    public final Zxid lastForgotten() {
        return log.retention().history().base();
    }

    @Override
    public final @Nullable Members members() {
        return peer.electorate.members();
    }

    @Override
    public final long quorumHeardTick() {
        Leadership leading = leadership();
        return leading == null ? -1 : leading.quorumHeardAt();
    }

    @Override
    public final int servingFollowers() {
        Leadership leading = leadership();
        return leading == null ? 0 : leading.servingFollowers();
    }

    @Override
    public final @Nullable String whyNotHandOver(@Nullable PeerId to) {
        Leadership leading = leadership();
        return leading == null ? AtomicBroadcast.super.whyNotHandOver(to) : leading.whyNotHandOver(to);
    }

    private final class Inputs implements Input.Handler {
        @Override
        public void onTick() {
            peer.tick();
            log.retention().tick(peer.now());
            health.tick();
            ticked();
            current().tick();
            peer.rescue();
        }

        @Override
        public void onReceived(Input.Received received) {
            if (ignoreStaleLink(received.from(), received.link())) {
                return;
            }
            if (received.message() instanceof Greeting greeting) {
                peer.greeted(received.from(), greeting);
                greeted(received.from());
            } else if (received.message() instanceof HealthReport report) {
                health.received(received.from(), report);
            } else {
                received(received.from(), received.message());
            }
        }

        @Override
        public void onEndOfDrain() {
            current().endOfDrain();
            drained();
            log.endOfDrain();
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
        public void onRunsTwice(Input.RunsTwice twice) {
            peer.runsTwice(twice);
        }

        @Override
        public void onStateCommitted(Input.StateCommitted state) {
            log.stateCommitted(state.zxid());
        }

        @Override
        public void onStatePinned(Input.StatePinned pinned) {
            statePinned(pinned);
        }

        @Override
        public void onStateReleased(Input.StateReleased released) {
            stateReleased(released);
        }

        @Override
        public void onStateFetched(Input.StateFetched fetched) {
            boolean descends = fetched.lineage() == Lineage.CONSISTENT
                    && GenerationCheck.isUnbroken(peer, RolePeer.this::precedesAnyLoss);
            if (!stateFetched(descends ? fetched.of(Lineage.GOES_ON) : fetched)) {
                peer.emit(new Effect.DiscardState(fetched.transfer(), fetched.file()));
            }
        }

        @Override
        public void onStateFetchFailed(Input.StateFetchFailed failed) {
            stateFetchFailed(failed);
        }

        @Override
        public void onDiskSpace(Input.DiskSpace disk) {
            peer.room(disk.room());
            log.retention().diskLow(peer.isDiskLow());
        }

        @Override
        public void onProcessPaused(Input.ProcessPaused paused) {
            health.paused(paused.percent());
        }

        @Override
        public void onMembersWritten(Input.MembersWritten written) {
            peer.membersWritten(written);
        }

        @Override
        public void onHandOver(Input.HandOver wish) {
            Leadership leading = leadership();
            if (leading == null) {
                peer.emit(new Effect.HandOverDone());
            } else {
                leading.handOver(wish.to());
            }
        }
    }
}
