package io.fluxkeeper.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.ForcedConfigModel.Peer;
import io.fluxkeeper.core.consensus.ForcedConfigModel.Term;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.Quorum;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Model-checks forced configurations, for every order in which peers force one, elect, follow, stop and reconnect. A
 * generation that has yielded never commits again, and once all peers have met, at most one generation can commit. One
 * always can, unless a peer yielded to peers that had just lost their majority; an operator must then choose a history.
 * {@code -Dorders.full=true} allows one more election.
 */
@Tag("slow")
class EveryMeetingTest {
    private static final boolean FULL = Boolean.getBoolean("orders.full");
    private static final long LEAP = 1_000;

    /** The step by which a state was first reached. */
    private record Way(@Nullable ForcedConfigModel before, String step) {}

    private final Map<ForcedConfigModel, Way> seen = new HashMap<>();
    private final ArrayDeque<ForcedConfigModel> open = new ArrayDeque<>();

    @ParameterizedTest
    @CsvSource({"3, 0, 2, 1", "3, 1, 1, 1"})
    void atMostOneForcedConfigGenerationCanCommitOnceAllPeersReconnect(
            int voters, int observers, int aloneMax, int electionsMax) {
        meet(ForcedConfigModel.first(voters, observers), null, "");
        while (!open.isEmpty()) {
            ForcedConfigModel state = open.remove();
            check(state);
            state.all().forEach(self -> {
                greetings(state, self);
                serving(state, self);
                if (self <= aloneMax && state.wentAlone() < aloneMax) { // by symmetry, it does not matter which peers
                    goOnAlone(state, self);
                }
                if (state.elections() < electionsMax + (FULL ? 1 : 0)) {
                    elections(state, self);
                }
            });
        }
        if (FULL) {
            System.out.printf("%d voters, %d observers: %,d states%n", voters, observers, seen.size());
        }
        assertThat(seen.keySet())
                .as("somebody gives way")
                .anyMatch(state -> !state.givenUp().isEmpty());
    }

    private void meet(ForcedConfigModel state, @Nullable ForcedConfigModel before, String step) {
        if (seen.putIfAbsent(state, new Way(before, step)) == null) {
            open.add(state);
        }
    }

    // ---- transitions

    private void greetings(ForcedConfigModel state, int self) {
        state.all()
                .filter(from -> from != self && !state.hasHeard(self, from))
                .forEach(from -> meet(state.hears(self, from), state, self + " hears " + from));
    }

    /** Forcing a configuration takes 30 s without a leader, long enough for every peer to notice a lost quorum. */
    private void goOnAlone(ForcedConfigModel state, int self) {
        Peer peer = state.peer(self);
        boolean allNoticed = state.peers().stream()
                .allMatch(each ->
                        each.serves() == null || state.decides(each.serves().leader()));
        if (peer.serves() == null && allNoticed && !state.isQuorum(self, id -> id == self)) {
            long epoch = peer.promised() + LEAP;
            VoterSet alone = VoterSet.forced(new PeerId(self), epoch);
            Peer next = new Peer(new JointConfig(alone, List.of()), true, epoch, new Term(self, epoch), alone);
            meet(state.with(self, next).counting(0, 1), state, self + " goes on alone");
        }
    }

    private void elections(ForcedConfigModel state, int leader) {
        for (int bits = 0; bits < 1 << state.voters(); bits++) {
            int some = bits;
            IntPredicate chosen = each -> (some >> each - 1 & 1) != 0;
            if (chosen.test(leader) && canElect(state, leader, chosen)) {
                long promised = state.all()
                        .filter(chosen)
                        .mapToLong(each -> state.peer(each).promised())
                        .max()
                        .orElseThrow();
                Term term = new Term(leader, promised + 1);
                ForcedConfigModel next = state.counting(1, 0);
                for (int each : state.all().filter(chosen).toArray()) {
                    require(
                            !state.hasGivenUpWrites(each),
                            state,
                            each + " elects " + leader + " with the writes of a generation that has given way");
                    next = next.with(each, state.peer(each).serving(term, true));
                }
                meet(next, state, state.all().filter(chosen).boxed().toList() + " elect " + leader);
            }
        }
    }

    private static boolean canElect(ForcedConfigModel state, int leader, IntPredicate chosen) {
        return state.all().filter(chosen).allMatch(each -> mayElect(state, each, leader))
                && state.isQuorum(leader, chosen);
    }

    private static boolean mayElect(ForcedConfigModel state, int self, int leader) {
        Peer peer = state.peer(self);
        return peer.serves() == null
                && peer.votes()
                && peer.members().quorum().voters().contains(new PeerId(self))
                && (self == leader || state.mayFollow(self, leader));
    }

    private void serving(ForcedConfigModel state, int self) {
        Term term = state.peer(self).serves();
        if (term != null) {
            meet(state.with(self, state.peer(self).stopped()), state, self + " stops serving");
        }
        if (term != null && state.decides(self)) {
            change(state, self, term);
            state.all()
                    .filter(each -> state.peer(each).serves() == null && state.mayFollow(each, self))
                    .forEach(each -> meet(
                            state.with(each, state.peer(each).serving(term, true)), state, each + " joins " + self));
        }
    }

    /** A peer that forced a configuration makes the other peers voters again. */
    private void change(ForcedConfigModel state, int leader, Term term) {
        Peer peer = state.peer(leader);
        JointConfig members = peer.members();
        if (!members.proposed().isEmpty()) {
            VoterSet begun = members.proposed().get(members.proposed().size() - 1);
            if (state.isQuorum(
                    leader,
                    each -> state.follows(each, term)
                            && state.peer(each).members().proposed().contains(begun))) {
                meet(
                        state.with(leader, peer.knowing(members.commit(begun))),
                        state,
                        leader + " settles all as members");
            }
        } else if (members.committed().isForced()
                && new Quorum(state.wanted()).isReachedWhere(id -> state.follows(id.value(), term))) {
            VoterSet all = new VoterSet(term.epoch(), 1, state.wanted());
            meet(
                    state.with(leader, peer.knowing(members.enterJoint(all))),
                    state,
                    leader + " begins with all as members");
        }
    }

    // ---- invariants

    private void check(ForcedConfigModel state) {
        state.all()
                .filter(state::decides)
                .forEach(leader -> require(
                        !state.givenUp().contains(state.peer(leader).members().committed()),
                        state,
                        leader + " decides for a generation that has given way"));
        boolean allHaveMet =
                state.all().allMatch(self -> state.all().allMatch(from -> from == self || state.hasHeard(self, from)));
        if (!allHaveMet) {
            return;
        }
        require(state.all().filter(state::decides).count() <= 1, state, "all have met, and two decide");
        if (!state.misled() && state.peers().stream().allMatch(peer -> peer.serves() == null)) {
            require(
                    state.all().anyMatch(leader -> canBeElected(state, leader)),
                    state,
                    "all have met, and nobody can be elected");
        }
    }

    private static boolean canBeElected(ForcedConfigModel state, int leader) {
        return mayElect(state, leader, leader) && state.isQuorum(leader, each -> mayElect(state, each, leader));
    }

    private void require(boolean holds, ForcedConfigModel state, String otherwise) {
        if (!holds) {
            ArrayDeque<String> steps = new ArrayDeque<>(List.of(otherwise));
            for (Way way = seen.get(state); way.before() != null; way = seen.get(way.before())) {
                steps.addFirst(way.step());
            }
            throw new AssertionError(String.join("\n", steps));
        }
    }
}
