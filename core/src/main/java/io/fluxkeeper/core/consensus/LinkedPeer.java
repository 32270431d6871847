package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.DurableRecord.MembershipMark;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state that a peer keeps across role changes, common to both algorithms: its ensemble and membership, its links to
 * other peers, and the sink for its effects.
 */
public abstract class LinkedPeer implements Founding.Port, Electorate.Port {
    /** Rejects effects that are emitted outside a step. */
    protected static final Effects NO_EFFECTS = new NoEffects();

    public final Ensemble ensemble;
    public final Founding founding;
    public final Electorate electorate;
    /** The level of free disk space that the host last reported. */
    private DiskRoom room = DiskRoom.PLENTY;

    private final TreeMap<PeerId, Long> links = new TreeMap<>();

    private final Rescue rescue;
    private final SecondProcess second;
    private final int patienceTicks;

    /** Whether this peer is part of an established quorum, as last reported to the other peers. */
    private boolean serves;

    /** The connected peers that support {@link Greeting}. */
    private final TreeSet<PeerId> greeted = new TreeSet<>();

    /** The configuration last reported to the host. The one recovered at startup is not reported. */
    private @Nullable Members toldMembers;

    /** Whether the last membership record in the journal says LEARNER. */
    private boolean wasLearner;

    /** The journal batch that holds the latest {@link EnsembleMemory}. */
    private long memoryBatch = -1;

    /** Whether this peer, the only voter, has stopped serving because another ensemble claims it. */
    private boolean suspended;

    private Effects effects = NO_EFFECTS;
    private long now;

    /** @param patienceTicks the ticks without a leader after which {@code --accept-loss} takes effect */
    protected LinkedPeer(Ensemble ensemble, Founding founding, RecoveredLog recovered, int patienceTicks) {
        this.ensemble = ensemble;
        this.founding = founding;
        founding.restoredWith(InitialState.of(recovered));
        this.electorate = new Electorate(ensemble, recovered.memory());
        this.toldMembers = recovered.memory().members();
        this.wasLearner = recovered.membership() == Membership.LEARNER;
        this.patienceTicks = patienceTicks;
        this.second = new SecondProcess(patienceTicks);
        this.rescue = new Rescue(this, recovered.acceptsLoss(), patienceTicks);
    }

    /** The end of this peer's log, for comparison with other peers. */
    public abstract Position position();

    /** Promises and returns an epoch or ballot far above any that another peer could be using. */
    protected abstract long leapAhead();

    /** Leaves the current role and starts a leader election. */
    public abstract void look(String note);

    /** Writes the membership record to the journal. */
    protected abstract void write(MembershipMark mark);

    public abstract BroadcastLog log();

    /** Starts a step, whose effects go to {@code stepEffects}. */
    final void begin(Effects stepEffects) {
        effects = stepEffects;
        log().begin(stepEffects, now);
    }

    final void tick() {
        now++;
        ensemble.foreign().tick();
        log().begin(effects, now);
    }

    /** Ticks since construction. */
    public final long now() {
        return now;
    }

    public final void room(DiskRoom now) {
        room = now;
    }

    /** Whether this peer's free disk space is below the configured minimum. */
    public final boolean isDiskLow() {
        return room != DiskRoom.PLENTY;
    }

    /** An error message if the disk is too full to replicate a leader; otherwise null. */
    public final @Nullable String refusalForWantOfRoom() {
        return room == DiskRoom.NONE ? "this peer's disk is too full to store data from the leader. Free up disk space" : null;
    }

    /**
     * The message for a peer whose log has diverged: it has committed entries that its leader lacks. Neither log may
     * overwrite the other until an operator chooses one.
     *
     * @param theirs a position in the leader's log
     */
    public final String standsAside(PeerId leader, Zxid theirs) {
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

    /** The id of the link to the peer; 0 if it is not connected. */
    public final long linkTo(PeerId peer) {
        return links.getOrDefault(peer, 0L);
    }

    /** The connected peers, in id order. */
    public final Set<PeerId> linked() {
        return links.keySet();
    }

    /** Registers the link and sends the handshake messages. */
    public final void linkUp(Input.LinkUp up) {
        PeerId peer = up.peer();
        links.put(peer, up.link());
        second.linkedWith(peer);
        ensemble.foreign().linked(peer);
        if (up.greets()) {
            greeted.add(peer);
            greet(peer);
        }
        introduceTo(peer);
    }

    public final void linkDown(PeerId peer) {
        links.remove(peer);
        greeted.remove(peer);
        electorate.linkDown(peer);
    }

    final void runsTwice(Input.RunsTwice twice) {
        if (second.heard(twice.by(), serves, now)) {
            look(twice.why() + "; stop one of them. Until then, this process does not vote");
        }
    }

    /** Whether this peer takes part in elections. */
    public final boolean mayElect() {
        return founding.isVoter() && !suspended && !second.isKnown(now) && electorate.counts(self());
    }

    /**
     * Whether this peer must not lead, because it lacks the backup that its ensemble was bootstrapped from. Empty
     * founders vote immediately, so even a majority may lack the backup. After a membership change, either a majority
     * has it or its loss was accepted.
     */
    protected final boolean lacksInitialState() {
        InitialState initial = InitialState.ofEnsemble(founding.ensembleId());
        Members members = electorate.members();
        return initial != null
                && position().last().epoch() < initial.epoch()
                && (members == null || members.settled().leadership() == 0)
                && !electorate.isSoleVoter();
    }

    /** Whether the peer is a voter or is about to become one. False for an observer. */
    public final boolean votesOrWill(PeerId peer) {
        return electorate.counts(peer) || ensemble.voters().contains(peer);
    }

    final void membersWritten(Input.MembersWritten written) {
        ensemble.follow(written.voters(), written.everybody());
        electorate.membersWritten(this);
        greetAll();
    }

    private void greet(PeerId peer) {
        // A restored backup is not part of the receiver's history, so --accept-loss must not select it there.
        Position position = founding.holdsBackup() ? new Position(0, Zxid.ZERO) : position();
        Greeting greeting =
                electorate.greetingTo(peer, founding.isVoter(), promised(), serves, position, rescue.isAccepted());
        send(peer, greeting, Effect.When.DURABLE);
    }

    /** Sends this peer's current promise and configuration to all peers that support {@link Greeting}. */
    final void greetAll() {
        greeted.forEach(this::greet);
    }

    /** Whether this peer may follow {@code other}; null until {@code other} has sent its configuration. */
    public final @Nullable Boolean mayLead(PeerId other) {
        return greeted.contains(other) ? electorate.mayLead(other) : Boolean.TRUE;
    }

    /** Whether every connected peer supports {@link Greeting}, which membership changes require. */
    public final boolean allGreet() {
        return greeted.containsAll(linked());
    }

    final void greeted(PeerId from, Greeting greeting) {
        if (!founding.holdsBackup()) { // a restored peer must not adopt the configuration that it replaces
            electorate.heard(from, greeting, founding.isVoter(), serves, this);
        }
    }

    /** Records that this peer started or stopped serving. */
    final void servesNow(boolean now) {
        if (serves != now) {
            serves = now;
            if (now) {
                electorate.serves(rescue.isAccepted(), this);
                rescue.hasServed();
            }
            greetAll(); // also reports the current promise
        }
    }

    /** Checks the timeouts of bootstrap and unsafe recovery. Call at startup and on every tick. */
    final void rescue() {
        if (now >= patienceTicks) {
            founding.hasWaited(this);
        }
        heedClaims();
        rescue.advance(serves);
    }

    /**
     * Retries the bootstrap, and suspends a sole voter while another ensemble claims it. In larger ensembles,
     * majorities prevent a split brain; a sole voter can rely only on claims.
     */
    private void heedClaims() {
        if (founding.membership() == Membership.NONE) {
            founding.start(this);
            if (founding.isVoter()) {
                look("");
            }
        }
        boolean claimed = founding.isVoter() && ensemble.foreign().isClaimed() && electorate.isSoleVoter();
        if (claimed != suspended) {
            suspended = claimed;
            look(claimed ? ensemble.foreign().whySuspended() : "");
        }
    }

    /** Unsafe recovery ({@code --accept-loss}): makes this peer the only voter, giving up any data that it lacks. */
    final void goOnAlone() {
        electorate.goOnAlone(leapAhead(), this);
        founding.takeVote(this);
        look("--accept-loss: this peer is now the only voter, with data up to " + position().last());
    }

    final String whoHasMost() {
        return rescue.whoHasMost();
    }

    final String rescueNote() {
        String note = rescue.note();
        return note.isEmpty() && founding.isVoter() && lacksInitialState()
                ? "waiting for a peer that has the restored backup. If none is left, stop all peers, empty their data"
                        + " directories and restore again"
                : note;
    }

    // ---- persisted membership state

    /** Starts a membership change by entering the joint configuration with {@code next}. Called by the leader. */
    public final void beginMembers(MemberSet next) {
        electorate.begin(next, this);
    }

    public final void settleMembers(MemberSet next) {
        electorate.settle(next, this);
    }

    /** Whether the latest membership state is durable. */
    public final boolean isMemoryDurable() {
        return log().isDurable(memoryBatch);
    }

    @Override
    public final long promised() {
        return log().promisedNumber();
    }

    @Override
    public final void remember(EnsembleMemory memory) {
        memoryBatch = log().remember(memory);
        Members members = memory.members();
        if (members != null && !members.equals(toldMembers)) {
            toldMembers = members;
            emit(new Effect.MembersChanged(members));
        }
        greetAll();
    }

    @Override
    public final void gaveWay(PeerId to) {
        founding.loseVote(this);
        look("yielding to peer " + to + ": the forced configuration from an unsafe recovery was overruled. Rejoining without a vote");
    }

    @Override
    public final void wasSetBack(PeerId by) {
        String why =
                "this data directory is a copy or was rolled back (peer " + by + " has seen a newer run). Rejoining without a vote";
        founding.loseVote(this);
        look(why);
    }

    /** Does nothing if the peer is not connected. */
    protected final void send(PeerId to, PeerMessage message, Effect.When when) {
        long link = linkTo(to);
        if (link != 0) {
            emit(new Effect.Send(to, link, message, when));
        }
    }

    private void introduceTo(PeerId peer) {
        send(peer, founding.introduction(), Effect.When.DURABLE);
    }

    /** Closes the link, so that the two peers start over on a new one. */
    public final void disconnect(PeerId peer, String reason) {
        long link = linkTo(peer);
        if (link != 0) {
            emit(new Effect.Disconnect(peer, link, reason));
        }
    }

    @Override
    public final void mark(MembershipMark mark) {
        // A learner may know no configuration, because early releases do not send one.
        boolean regained = mark.membership() == Membership.FOUNDED && (wasLearner || electorate.members() != null);
        wasLearner = mark.membership() == Membership.LEARNER;
        write(mark);
        if (mark.membership() == Membership.FOUNDED) {
            electorate.founded(this);
            if (regained) {
                electorate.hasNewVote(this);
            }
        }
        greetAll();
        linked().forEach(this::introduceTo);
    }

    @Override
    public final void refuse(PeerId peer, String reason) {
        disconnect(peer, reason);
    }

    private static final class NoEffects implements Effects {
        @Override
        public void emit(Effect effect) {
            throw new IllegalStateException("effect emitted outside a step: " + effect);
        }

        @Override
        public long openBatch() {
            throw new IllegalStateException("no batch is open outside of a step");
        }
    }
}
