package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.LogPosition;
import io.fluxkeeper.core.consensus.membership.BootHistory;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.consensus.membership.VoterTracker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One state of the model of forced configurations, reduced to the data that decides which generation wins. The real
 * {@link VoterTracker} handles the membership messages. Peers are numbered from 1.
 *
 * @param voters the number of intended voters; the other peers are observers
 * @param elections the number of leaders so far
 * @param wentAlone the number of peers that have forced a configuration
 * @param givenUp the generations whose originating peer has yielded
 * @param misled whether a peer yielded to one that had not yet noticed the loss of its majority
 */
record ForcedConfigModel(
        List<Peer> peers, int voters, int elections, int wentAlone, Set<VoterSet> givenUp, boolean misled) {
    /** A cache: there are few distinct messages, and each occurs in many states. */
    private static final Map<Hearing, Heard> HEARD = new ConcurrentHashMap<>();

    /** @param leader the leader's peer number */
    record Term(int leader, long epoch) {}

    /**
     * @param serves the term in which the peer serves; null if it is not serving
     * @param history the generation whose writes the peer has, if no majority has agreed to it yet
     */
    record Peer(
            JointConfig members,
            boolean votes,
            long promised,
            @Nullable Term serves,
            @Nullable VoterSet history) {
        Peer stopped() {
            return new Peer(members, votes, promised, null, history);
        }

        Peer knowing(JointConfig known) {
            boolean agreed = history != null
                    && known.committed().isNewerThan(history)
                    && !known.committed().isForced();
            return new Peer(known, votes, promised, serves, agreed ? null : history);
        }

        Peer serving(Term term, boolean hasVote) {
            VoterSet settled = members.committed();
            return new Peer(
                    members, hasVote, Math.max(promised, term.epoch()), term, settled.isForced() ? settled : null);
        }
    }

    static ForcedConfigModel first(int voters, int observers) {
        List<Peer> peers = new ArrayList<>();
        for (int i = 0; i < voters + observers; i++) {
            peers.add(new Peer(JointConfig.initial(ids(voters)), true, 1, null, null));
        }
        return new ForcedConfigModel(List.copyOf(peers), voters, 0, 0, Set.of(), false);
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

    ForcedConfigModel with(int number, Peer peer) {
        List<Peer> next = new ArrayList<>(peers);
        next.set(number - 1, peer);
        return new ForcedConfigModel(List.copyOf(next), voters, elections, wentAlone, givenUp, misled);
    }

    ForcedConfigModel counting(int moreElections, int moreAlone) {
        return new ForcedConfigModel(peers, voters, elections + moreElections, wentAlone + moreAlone, givenUp, misled);
    }

    /** Whether the voters among {@code those} form a quorum in the configuration of peer {@code of}. */
    boolean isQuorum(int of, IntPredicate those) {
        JointConfig members = peer(of).members();
        return isMajority(members.committed(), those)
                && members.proposed().stream().allMatch(set -> isMajority(set, those));
    }

    private boolean isMajority(VoterSet set, IntPredicate those) {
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
        VoterSet history = peer(number).history();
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

    ForcedConfigModel hears(int self, int from) {
        Heard heard = heard(self, from);
        ForcedConfigModel next = with(self, heard.peer);
        if (!heard.onForcedConfigOverruled) {
            return next;
        }
        Set<VoterSet> more = new HashSet<>(givenUp);
        VoterSet before = peer(self).members().committed();
        if (before.peers().contains(new PeerId(self))) {
            more.add(before);
        }
        Term theirs = peer(from).serves();
        boolean isStale = theirs != null && !(follows(theirs.leader(), theirs) && decides(theirs.leader()));
        return new ForcedConfigModel(next.peers, voters, elections, wentAlone, Set.copyOf(more), misled || isStale);
    }

    private Heard heard(int self, int from) {
        return HEARD.computeIfAbsent(new Hearing(self, peer(self), from, peer(from)), Heard::new);
    }

    private record Hearing(int self, Peer peer, int from, Peer sender) {}

    /** The effect of a membership message on its receiver. */
    private static final class Heard implements VoterTracker.Callbacks {
        private final boolean mayLead;
        private Peer peer;
        private boolean onForcedConfigOverruled;

        Heard(Hearing hearing) {
            peer = hearing.peer();
            Peer sender = hearing.sender();
            PeerId self = new PeerId(hearing.self());
            PeerId from = new PeerId(hearing.from());
            VoterTracker electorate = new VoterTracker(
                    new Ensemble(self, List.of(self, from)), PersistedMembership.NONE.with(peer.members()));
            MembershipState greeting = new MembershipState(
                    BootHistory.NONE,
                    sender.votes(),
                    null,
                    sender.members(),
                    sender.members().committed().peers(),
                    sender.promised(),
                    sender.serves() != null,
                    new LogPosition(0, Zxid.ZERO),
                    false);
            electorate.received(from, greeting, peer.votes(), peer.serves() != null, this);
            mayLead = Boolean.TRUE.equals(electorate.sharesGeneration(from));
        }

        @Override
        public long promised() {
            return peer.promised();
        }

        @Override
        public Zxid lastCommitted() {
            return Zxid.ZERO;
        }

        /** In this model, a peer promises and synchronises in one step. */
        @Override
        public long lastSynced() {
            return peer.promised();
        }

        @Override
        public void persistMembership(PersistedMembership memory) {
            peer = peer.knowing(memory.members());
        }

        @Override
        public void onForcedConfigLeft(PeerId by) {
            throw new AssertionError("a peer that has promised has also synchronised here");
        }

        @Override
        public void onRollbackDetected(PeerId by) {
            throw new AssertionError("no directory is copied here");
        }

        @Override
        public void onForcedConfigOverruled(PeerId to) {
            onForcedConfigOverruled = true;
            peer = new Peer(peer.members(), false, peer.promised(), null, peer.history());
        }
    }
}
