package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.DurableRecord.MembershipMark;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a peer of any algorithm keeps from one role to the next: its ensemble and its membership of it, whom it can speak
 * to, and the way its effects leave.
 */
public abstract class LinkedPeer implements Founding.Port, Electorate.Port {
    /** Between steps there is nowhere for an effect to go. */
    protected static final Effects NO_EFFECTS = new NoEffects();

    public final Ensemble ensemble;
    public final Founding founding;
    public final Electorate electorate;
    /** What there is on this peer's disk, as far as its host has told. */
    private DiskRoom room = DiskRoom.PLENTY;

    private final TreeMap<PeerId, Long> links = new TreeMap<>();

    private final Rescue rescue;
    private final SecondProcess second;
    private final int patienceTicks;

    /** Whether it is part of an established leadership, as it told the others last. */
    private boolean serves;

    /** Those of them that know a greeting. */
    private final TreeSet<PeerId> greeted = new TreeSet<>();

    /** Of which the host was told; it need not hear of those that it began with. */
    private @Nullable Members toldMembers;

    /** Whether it was one by the last mark in its journal. */
    private boolean wasLearner;

    /** The batch with what this peer remembers of its ensemble. */
    private long memoryBatch = -1;

    /** Whether this peer, the only voter, has stopped serving because another ensemble claims it. */
    private boolean suspended;

    private Effects effects = NO_EFFECTS;
    private long now;

    /** @param patienceTicks without a leader, after which an operator's word that loss is accepted counts */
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

    /** How much it has. */
    public abstract Position position();

    /** Promises a number so far ahead that nobody has heard of it, and gives it. */
    protected abstract long leapAhead();

    /** Ends whatever role this is: the peer looks for a leader. */
    public abstract void look(String note);

    /** Writes the mark into the journal. */
    protected abstract void write(MembershipMark mark);

    public abstract BroadcastLog log();

    /** A step begins: its effects go there. */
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

    /** Whether this peer's disk is below its floor of free space. */
    public final boolean isDiskLow() {
        return room != DiskRoom.PLENTY;
    }

    /** Why this peer can take nothing from a leader now; null when it can. */
    public final @Nullable String refusalForWantOfRoom() {
        return room == DiskRoom.NONE ? "the disk of this peer has no room for what the leader sends" : null;
    }

    /**
     * What an operator is told of a peer that keeps what its leader lacks. Neither history may take the place of the other
     * before somebody has decided which one is wanted.
     *
     * @param theirs a place in the leader's history
     */
    public final String standsAside(PeerId leader, Zxid theirs) {
        return "this peer has changes up to " + log().committed() + " that leader " + leader
                + ", whose history is another one ("
                + theirs
                + " and on), lacks; it keeps them and stands aside. To go on with what the others have, empty this"
                + " peer's data directory. To go on with what this peer has, stop the others and start this one once with"
                + " --accept-loss";
    }

    public final PeerId self() {
        return ensemble.self();
    }

    public final void emit(Effect effect) {
        effects.emit(effect);
    }

    /** 0 when there is none. */
    public final long linkTo(PeerId peer) {
        return links.getOrDefault(peer, 0L);
    }

    /** Whoever can be spoken to, in id order. */
    public final Set<PeerId> linked() {
        return links.keySet();
    }

    /** The first word on a link is the introduction. */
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
            look(twice.why() + "; stop one of them. This one does not vote meanwhile");
        }
    }

    /** Whether this peer takes part in elections. */
    public final boolean mayElect() {
        return founding.isVoter() && !suspended && !second.isKnown(now) && electorate.counts(self());
    }

    /**
     * Whether this peer must not lead because it lacks the restored backup that its ensemble began with. Founders that start
     * empty vote at once, so a majority may lack it. After a change of members, a majority has it or its loss was accepted.
     */
    protected final boolean lacksInitialState() {
        InitialState initial = InitialState.ofEnsemble(founding.ensembleId());
        Members members = electorate.members();
        return initial != null
                && position().last().epoch() < initial.epoch()
                && (members == null || members.settled().leadership() == 0)
                && !electorate.isSoleVoter();
    }

    /** Whether that peer has a vote or is to get one; an observer has not. */
    public final boolean votesOrWill(PeerId peer) {
        return electorate.counts(peer) || ensemble.voters().contains(peer);
    }

    final void membersWritten(Input.MembersWritten written) {
        ensemble.follow(written.voters(), written.everybody());
        electorate.membersWritten(this);
        greetAll();
    }

    private void greet(PeerId peer) {
        // A restored backup is no part of the receiver's history, so --accept-loss must not choose it there.
        Position position = founding.holdsBackup() ? new Position(0, Zxid.ZERO) : position();
        Greeting greeting =
                electorate.greetingTo(peer, founding.isVoter(), promised(), serves, position, rescue.isAccepted());
        send(peer, greeting, Effect.When.DURABLE);
    }

    /** Tells those who care what this peer has promised by now, and what it knows of the members. */
    final void greetAll() {
        greeted.forEach(this::greet);
    }

    /** Whether that peer may lead others; null while it has not said whose majority it counts. */
    public final @Nullable Boolean mayLead(PeerId other) {
        return greeted.contains(other) ? electorate.mayLead(other) : Boolean.TRUE;
    }

    /** Whether every peer that is linked knows a greeting: without it nobody could tell how members change. */
    public final boolean allGreet() {
        return greeted.containsAll(linked());
    }

    final void greeted(PeerId from, Greeting greeting) {
        if (!founding.holdsBackup()) { // else it would adopt the members of the ensemble that it is to replace
            electorate.heard(from, greeting, founding.isVoter(), serves, this);
        }
    }

    /** The role serves from now on, or does not any more. */
    final void servesNow(boolean now) {
        if (serves != now) {
            serves = now;
            if (now) {
                electorate.serves(rescue.isAccepted(), this);
                rescue.hasServed();
            }
            greetAll(); // also says whom it has promised
        }
    }

    /** Looks whether this peer has waited long enough for others; at the beginning, and at each tick. */
    final void rescue() {
        if (now >= patienceTicks) {
            founding.hasWaited(this);
        }
        heedClaims();
        rescue.advance(serves);
    }

    /** A majority protects other peers from a split; the only voter of an ensemble has just the claims to go by. */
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

    /** What was lost is given up, as the operator said. */
    final void goOnAlone() {
        electorate.goOnAlone(leapAhead(), this);
        founding.takeVote(this);
        look("goes on alone with what it has, up to " + position().last() + ", as --accept-loss says");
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

    // ---- what this peer remembers of its ensemble

    /** A leader begins to put other members in the place of those there are. */
    public final void beginMembers(MemberSet next) {
        electorate.begin(next, this);
    }

    public final void settleMembers(MemberSet next) {
        electorate.settle(next, this);
    }

    /** Whether all of that is on the disk. */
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
        look("gives way to peer " + to + ": this peer had gone on alone, or followed one that had, and others serve");
    }

    @Override
    public final void wasSetBack(PeerId by) {
        String why =
                "peer " + by + " has met a later start of this peer, whose data directory is a copy or was set back";
        founding.loseVote(this);
        look(why);
    }

    /** Nothing when there is no link. */
    protected final void send(PeerId to, PeerMessage message, Effect.When when) {
        long link = linkTo(to);
        if (link != 0) {
            emit(new Effect.Send(to, link, message, when));
        }
    }

    private void introduceTo(PeerId peer) {
        send(peer, founding.introduction(), Effect.When.DURABLE);
    }

    /** The link is made anew, and whatever went wrong begins from the start. */
    public final void disconnect(PeerId peer, String reason) {
        long link = linkTo(peer);
        if (link != 0) {
            emit(new Effect.Disconnect(peer, link, reason));
        }
    }

    @Override
    public final void mark(MembershipMark mark) {
        // a learner may know no members: peers of the first releases do not tell them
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
            throw new IllegalStateException("an effect outside of a step: " + effect);
        }

        @Override
        public long openBatch() {
            throw new IllegalStateException("no batch is open outside of a step");
        }
    }
}
