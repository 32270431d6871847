package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One state of the model of forced configurations, reduced to the data that decides which generation wins. The real
 * {@link Electorate} handles the membership messages. Peers are numbered from 1.
 *
 * @param voters the number of intended voters; the other peers are observers
 * @param elections the number of leaders so far
 * @param wentAlone the number of peers that have forced a configuration
 * @param givenUp the generations whose originating peer has yielded
 * @param misled whether a peer yielded to one that had not yet noticed the loss of its majority
 */
record Meetings(List<Peer> peers, int voters, int elections, int wentAlone, Set<MemberSet> givenUp, boolean misled) {
    /** A cache: there are few distinct messages, and each occurs in many states. */
    private static final Map<Hearing, Heard> HEARD = new ConcurrentHashMap<>();

    /** @param leader the leader's peer number */
    record Term(int leader, long epoch) {}

    /**
     * @param serves the term in which the peer serves; null if it is not serving
     * @param history the generation whose writes the peer has, if no majority has agreed to it yet
     */
    record Peer(
            Members members,
            boolean votes,
            long promised,
            @Nullable Term serves,
            @Nullable MemberSet history) {
        Peer stopped() {
            return new Peer(members, votes, promised, null, history);
        }

        Peer knowing(Members known) {
            boolean agreed = history != null
                    && known.settled().isNewerThan(history)
                    && !known.settled().isForced();
            return new Peer(known, votes, promised, serves, agreed ? null : history);
        }

        Peer serving(Term term, boolean hasVote) {
            MemberSet settled = members.settled();
            return new Peer(
                    members, hasVote, Math.max(promised, term.epoch()), term, settled.isForced() ? settled : null);
        }
    }

    static Meetings first(int voters, int observers) {
        List<Peer> peers = new ArrayList<>();
        for (int i = 0; i < voters + observers; i++) {
            peers.add(new Peer(Members.first(ids(voters)), true, 1, null, null));
        }
        return new Meetings(List.copyOf(peers), voters, 0, 0, Set.of(), false);
    }

    private static SortedSet<PeerId> ids(int count) {
        return new TreeSet<>(
                IntStream.rangeClosed(1, count).mapToObj(PeerId::new).toList());
    }

    SortedSet<PeerId> wanted() {
        return ids(voters);
    }

    IntStream all() {
        return IntStream.rangeClosed(1, peers.size());
    }

    Peer peer(int number) {
        return peers.get(number - 1);
    }

    Meetings with(int number, Peer peer) {
        List<Peer> next = new ArrayList<>(peers);
        next.set(number - 1, peer);
        return new Meetings(List.copyOf(next), voters, elections, wentAlone, givenUp, misled);
    }

    Meetings counting(int moreElections, int moreAlone) {
        return new Meetings(peers, voters, elections + moreElections, wentAlone + moreAlone, givenUp, misled);
    }

    /** Whether the voters among {@code those} form a quorum in the configuration of peer {@code of}. */
    boolean isQuorum(int of, IntPredicate those) {
        Members members = peer(of).members();
        return isMajority(members.settled(), those) && members.begun().stream().allMatch(set -> isMajority(set, those));
    }

    private boolean isMajority(MemberSet set, IntPredicate those) {
        int count = 0;
        for (PeerId id : set.peers()) {
            count += peer(id.value()).votes() && those.test(id.value()) ? 1 : 0;
        }
        return 2 * count > set.peers().size();
    }

    /** Whether the peer leads and a quorum still follows it. */
    boolean decides(int leader) {
        Term term = peer(leader).serves();
        return term != null && term.leader() == leader && isQuorum(leader, each -> follows(each, term));
    }

    boolean hasGivenUpWrites(int number) {
        MemberSet history = peer(number).history();
        return history != null && givenUp.contains(history);
    }

    boolean follows(int number, Term term) {
        return term.equals(peer(number).serves());
    }

    /** Whether both peers know each other's membership state, and the first would follow the second. */
    boolean mayFollow(int follower, int leader) {
        return heard(follower, leader).mayLead && hasHeard(follower, leader) && hasHeard(leader, follower);
    }

    boolean hasHeard(int self, int from) {
        return heard(self, from).peer.equals(peer(self));
    }

    Meetings hears(int self, int from) {
        Heard heard = heard(self, from);
        Meetings next = with(self, heard.peer);
        if (!heard.gaveWay) {
            return next;
        }
        Set<MemberSet> more = new HashSet<>(givenUp);
        MemberSet before = peer(self).members().settled();
        if (before.peers().contains(new PeerId(self))) {
            more.add(before);
        }
        Term theirs = peer(from).serves();
        boolean isStale = theirs != null && !(follows(theirs.leader(), theirs) && decides(theirs.leader()));
        return new Meetings(next.peers, voters, elections, wentAlone, Set.copyOf(more), misled || isStale);
    }

    private Heard heard(int self, int from) {
        return HEARD.computeIfAbsent(new Hearing(self, peer(self), from, peer(from)), Heard::new);
    }

    private record Hearing(int self, Peer peer, int from, Peer sender) {}

    /** The effect of a membership message on its receiver. */
    private static final class Heard implements Electorate.Port {
        private final boolean mayLead;
        private Peer peer;
        private boolean gaveWay;

        Heard(Hearing hearing) {
            peer = hearing.peer();
            Peer sender = hearing.sender();
            PeerId self = new PeerId(hearing.self());
            PeerId from = new PeerId(hearing.from());
            Electorate electorate = new Electorate(
                    new Ensemble(self, List.of(self, from)),
                    new EnsembleMemory(peer.members(), Starts.NONE, new TreeMap<>(), false, false));
            Greeting greeting = new Greeting(
                    Starts.NONE,
                    sender.votes(),
                    null,
                    sender.members(),
                    sender.members().settled().peers(),
                    sender.promised(),
                    sender.serves() != null,
                    new Position(0, Zxid.ZERO),
                    false);
            electorate.heard(from, greeting, peer.votes(), peer.serves() != null, this);
            mayLead = Boolean.TRUE.equals(electorate.mayLead(from));
        }

        @Override
        public long promised() {
            return peer.promised();
        }

        @Override
        public void remember(EnsembleMemory memory) {
            peer = peer.knowing(memory.members());
        }

        @Override
        public void wasSetBack(PeerId by) {
            throw new AssertionError("no directory is copied here");
        }

        @Override
        public void gaveWay(PeerId to) {
            gaveWay = true;
            peer = new Peer(peer.members(), false, peer.promised(), null, peer.history());
        }
    }
}
