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
 * Tracks the voting configuration (joint during a membership change), and the peers whose votes are ignored because
 * their data directory was cloned or rolled back. Knowledge from connected peers is merged in, and is persisted before
 * this peer sends any message that depends on it.
 */
public final class Electorate {
    private final Ensemble ensemble;
    private EnsembleMemory memory;
    private Quorum quorum;
    /** The latest {@link Greeting} from each connected peer. Early releases send none. */
    private final TreeMap<PeerId, Greeting> heard = new TreeMap<>();

    /** The highest boot number of this peer that any other peer has reported. */
    private long told;

    /** Callbacks to the owning peer. */
    interface Port {
        /** The highest epoch or ballot that this peer has promised. */
        long promised();

        /** Persists the membership state, then sends it to all connected peers. */
        void remember(EnsembleMemory memory);

        /** Peer {@code by} has seen a boot that this data directory lacks, so it was cloned or rolled back. */
        void wasSetBack(PeerId by);

        /** The forced configuration that this peer created or followed was overruled by a message from {@code to}. */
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

    /** The quorum that every decision currently needs. */
    public Quorum quorum() {
        return quorum;
    }

    /** The voting configuration; null if this peer has not joined an ensemble or has not learned it yet. */
    public @Nullable Members members() {
        return memory.members();
    }

    /** The peer's latest {@link Greeting}; null if it is not connected or runs an early release. */
    public @Nullable Greeting heardOf(PeerId peer) {
        return heard.get(peer);
    }

    /** Whether the peer's vote may count: its boot history includes the last boot that this peer saw of it. */
    public boolean trusts(PeerId peer) {
        Greeting greeting = heard.get(peer);
        Start met = memory.met().get(peer);
        return greeting == null || met == null || !greeting.starts().lack(met);
    }

    /**
     * Whether this peer may follow that one. False if their committed configurations differ and either is forced. Null
     * until that peer has sent its configuration.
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

    /** A warning about members that are missing from this peer's {@code --ensemble}; empty if there are none. */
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
                : "members " + leftOut
                        + " are missing from this peer's --ensemble. If one of them is the leader, this"
                        + " peer cannot serve until a majority has been restarted without them";
    }

    /** A message for the operator if this peer was removed from the member list; otherwise empty. */
    String goneNote() {
        PeerId self = ensemble.self();
        return ensemble.isSelfRemoved()
                ? "peer " + self + " is no longer a member: stop it, or add it again with `fluxkeeper ensemble " + self
                        + "=HOST:PEERPORT:CLIENTPORT`"
                : "";
    }

    /** Whether the peer is a voter in the current, possibly joint, configuration. */
    public boolean counts(PeerId peer) {
        return quorum.voters().contains(peer);
    }

    /** Records that the ensemble has a member list. */
    void membersWritten(Port port) {
        change(memory.withWritten(), port);
    }

    /** Whether the state has a member list that the replica has not passed on yet. */
    boolean awaitsMemberList() {
        return memory.written() && !ensemble.isWritten();
    }

    /** Whether this peer alone is a quorum. */
    boolean isSoleVoter() {
        return quorum.isReachedWhere(ensemble.self()::equals);
    }

    /** The latest {@link Greeting} from each connected peer. */
    SortedMap<PeerId, Greeting> heardAll() {
        return heard;
    }

    /** Builds the {@link Greeting} for a peer. Only the receiver's last seen boot differs between receivers. */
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

    /**
     * Merges another peer's membership state into this peer's.
     *
     * @param votes whether this peer is a voter
     * @param serves whether this peer is part of an established quorum
     */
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

    /** Records that this peer has joined an ensemble. */
    void founded(Port port) {
        change(memory.belongingTo(ensemble.voters()), port);
    }

    /** Records that this peer has caught up and regained its vote. */
    void hasNewVote(Port port) {
        change(memory.with(memory.starts().withNewVote(told)), port);
    }

    /** Unsafe recovery: forces a configuration with this peer as the only voter. */
    void goOnAlone(long leadership, Port port) {
        Members alone = new Members(MemberSet.alone(ensemble.self(), leadership), List.of());
        change(memory.with(alone), port);
    }

    /**
     * Records that this peer has started serving.
     *
     * @param lossAccepted whether {@code --accept-loss} is in effect
     */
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

    /** The newest configuration that is proposed but not committed; null if no membership change is in progress. */
    public @Nullable MemberSet newestBegun() {
        Members members = memory.members();
        List<MemberSet> begun = members == null ? List.of() : members.begun();
        return begun.isEmpty() ? null : begun.get(begun.size() - 1);
    }
}
