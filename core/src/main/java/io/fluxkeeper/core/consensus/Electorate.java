package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Whose majorities decide, and whose word counts for nothing because its directory is a copy or was set back: as far as this
 * peer and those that it is linked with know. What it hears it writes down before it says anything else.
 */
public final class Electorate {
    private final Ensemble ensemble;
    private EnsembleMemory memory;
    private Quorum quorum;
    /** What each linked peer said last; of peers of the first releases there is nothing. */
    private final TreeMap<PeerId, Greeting> heard = new TreeMap<>();

    /** The highest number of a start of this peer that anybody told it of. */
    private long told;

    /** What it wants done. */
    interface Port {
        /** The highest epoch, or ballot, that this peer has promised. */
        long promised();

        /** Put it on the disk, and tell every peer then. */
        void remember(EnsembleMemory memory);

        /** Somebody knows a later start of this peer. */
        void wasSetBack(PeerId by);

        /** This peer had gone on alone, or followed one that had, and what that one says has ended it. */
        void gaveWay(PeerId to);
    }

    Electorate(Ensemble ensemble, EnsembleMemory memory) {
        this.ensemble = ensemble;
        this.memory = memory;
        this.quorum = quorumOf(memory.members());
    }

    private Quorum quorumOf(@Nullable Members members) {
        return members == null ? ensemble.quorum() : members.quorum();
    }

    /** What any decision needs now. */
    public Quorum quorum() {
        return quorum;
    }

    /** Null while this peer belongs to no ensemble, or nobody has told it. */
    public @Nullable Members members() {
        return memory.members();
    }

    /** What that peer said last; null if it is not linked, or of a first release. */
    public @Nullable Greeting heardOf(PeerId peer) {
        return heard.get(peer);
    }

    /** Whether the vote of that peer may count: it knows of every start in which it was met. */
    public boolean trusts(PeerId peer) {
        Greeting greeting = heard.get(peer);
        Start met = memory.met().get(peer);
        return greeting == null || met == null || !greeting.starts().lack(met);
    }

    /**
     * Whether that peer may lead others, as far as this one knows: not if only one of the two goes by a peer that went on
     * alone. Null while it has not said so.
     */
    @Nullable Boolean mayLead(PeerId peer) {
        Greeting greeting = heard.get(peer);
        if (greeting == null) {
            return null;
        }
        Members theirs = greeting.members();
        Members ours = memory.members();
        return theirs == null
                || ours == null
                || !theirs.settled().isForced() && !ours.settled().isForced()
                || theirs.settled().equals(ours.settled());
    }

    /** What an operator should know of members that this peer is not configured with; empty for nothing. */
    String leftOutNote() {
        Members members = memory.members();
        if (ensemble.isWritten()) {
            return "";
        }
        TreeSet<PeerId> leftOut =
                new TreeSet<>(members == null ? Set.of() : members.settled().peers());
        leftOut.removeAll(ensemble.peers());
        return leftOut.isEmpty()
                ? ""
                : "of the ensemble's peers, " + leftOut
                        + " are not in this one's --ensemble; if one of them leads, this"
                        + " peer serves when a majority has been started without them";
    }

    /** What an operator should know of a peer that is wanted no more; empty for nothing. */
    String goneNote() {
        PeerId self = ensemble.self();
        return ensemble.isSelfRemoved()
                ? "peer " + self + " is no member any more: stop it, or bring it back with `fluxkeeper ensemble " + self
                        + "=HOST:PEERPORT:CLIENTPORT`"
                : "";
    }

    /** Whether that peer's vote counts for anything, as far as this one knows. */
    public boolean counts(PeerId peer) {
        return quorum.voters().contains(peer);
    }

    /** An operator has written down who should belong to the ensemble. */
    void membersWritten(Port port) {
        change(memory.withWritten(), port);
    }

    /** Whether the state has a member list that the replica has not passed on yet. */
    boolean awaitsMemberList() {
        return memory.written() && !ensemble.isWritten();
    }

    /** Whether this peer is a quorum by itself. */
    boolean isSoleVoter() {
        return quorum.isReachedWhere(ensemble.self()::equals);
    }

    /** What each linked peer said last. */
    SortedMap<PeerId, Greeting> heardAll() {
        return heard;
    }

    /** What it says of itself is the same for all but for when it met them. */
    Greeting greetingTo(
            PeerId peer, boolean votes, long promised, boolean serves, Position position, boolean acceptsLoss) {
        return new Greeting(
                memory.starts(),
                votes,
                memory.met().get(peer),
                memory.members(),
                ensemble.voters(),
                promised,
                serves,
                position,
                acceptsLoss);
    }

    /** @param votes whether this peer does @param serves whether it is part of an established leadership */
    void heard(PeerId from, Greeting greeting, boolean votes, boolean serves, Port port) {
        heard.put(from, greeting);
        Start yours = greeting.yours();
        if (yours != null) {
            told = Math.max(told, yours.number());
            if (votes && memory.starts().lack(yours)) {
                port.wasSetBack(from);
            }
        }
        if (!trusts(from)) {
            return;
        }
        EnsembleMemory next = memory;
        Members theirs = greeting.members();
        Members ours = memory.members();
        if (theirs != null && ours != null) {
            Generations generations = new Generations(ensemble.self(), ours, serves, port.promised());
            Members known = generations.after(from, greeting, theirs);
            if (generations.givesWayTo(known)) {
                port.gaveWay(from);
            }
            next = next.with(known);
        } else if (theirs != null) {
            next = next.with(theirs);
        }
        if (greeting.votes()) {
            next = next.met(from, greeting.starts().last());
        }
        change(next, port);
    }

    void linkDown(PeerId peer) {
        heard.remove(peer);
    }

    /** This peer belongs to an ensemble from now on. */
    void founded(Port port) {
        change(memory.belongingTo(ensemble.voters()), port);
    }

    /** This peer, which had lost its vote, has everything again. */
    void hasNewVote(Port port) {
        change(memory.with(memory.starts().withNewVote(told)), port);
    }

    /** This peer goes on alone. */
    void goOnAlone(long leadership, Port port) {
        Members alone = new Members(MemberSet.alone(ensemble.self(), leadership), List.of());
        change(memory.with(alone), port);
    }

    /** This peer serves. @param lossAccepted whether it was started with {@code --accept-loss} */
    void serves(boolean lossAccepted, Port port) {
        change(memory.withLossAccepted(lossAccepted || memory.lossAccepted()), port);
    }

    void begin(MemberSet next, Port port) {
        change(memory.with(Objects.requireNonNull(memory.members()).begin(next)), port);
    }

    void settle(MemberSet next, Port port) {
        change(memory.with(Objects.requireNonNull(memory.members()).settle(next)), port);
    }

    private void change(EnsembleMemory next, Port port) {
        if (!next.equals(memory)) {
            memory = next;
            quorum = quorumOf(next.members());
            port.remember(next);
        }
    }

    /** The set of members that was begun last and is not settled; null for none. */
    public @Nullable MemberSet newestBegun() {
        Members members = memory.members();
        List<MemberSet> begun = members == null ? List.of() : members.begun();
        return begun.isEmpty() ? null : begun.get(begun.size() - 1);
    }
}
