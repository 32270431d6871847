package io.fluxkeeper.core.consensus.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.fluxkeeper.core.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Model-checks single-decree Paxos with three acceptors, two proposers with one value each, and a bounded number of
 * ballots. Messages may be delayed, duplicated or lost. In every reachable state, at most one value is chosen.
 */
class SlotAcceptorTest {
    private static final int ACCEPTORS = 3;
    private static final int QUORUM = 2;
    /** Fewer states would mean that the search has lost coverage. */
    private static final int STATES_AT_LEAST = 10_000;

    private static final PeerId FIRST = new PeerId(1);
    private static final PeerId SECOND = new PeerId(2);
    private static final Ballot LOW = Ballot.of(1, FIRST);
    private static final Ballot HIGH = Ballot.of(2, SECOND);

    /**
     * The ballots in ascending order, each with the value that its proposer picks if unconstrained. Three ballots give
     * 10,432 states; four ({@code -Dpaxos.ballots=4}) give 184,744.
     */
    private static final List<Ballot> BALLOTS = List.of(LOW, Ballot.of(1, SECOND), Ballot.of(2, FIRST), HIGH)
            .subList(0, Integer.getInteger("paxos.ballots", 3));

    private static final List<String> WANTED = List.of("a", "b", "a", "b");

    // ---- individual rules

    @Test
    void aPromiseIsMadeToAHigherBallotAndToTheSameOneAgain() {
        SlotAcceptor<String> promised = SlotAcceptor.<String>empty().prepare(LOW);

        assertThat(promised).isEqualTo(new SlotAcceptor<>(LOW, null));
        assertThat(promised.prepare(LOW)).isEqualTo(promised);
        assertThat(promised.prepare(HIGH).promised()).isEqualTo(HIGH);
        assertThat(promised.prepare(HIGH).prepare(LOW)).isNull();
    }

    @Test
    void aProposalIsAcceptedUnlessAHigherBallotWasPromised() {
        SlotAcceptor<String> promised = SlotAcceptor.<String>empty().prepare(HIGH);

        assertThat(promised.accept(LOW, "a")).isNull();
        assertThat(promised.accept(HIGH, "b").vote()).isEqualTo(new SlotAcceptor.Vote<>(HIGH, "b"));
    }

    @Test
    void acceptingABallotAlsoPromisesIt() {
        SlotAcceptor<String> accepted = SlotAcceptor.<String>empty().accept(HIGH, "b");

        assertThat(accepted.promised()).isEqualTo(HIGH);
        assertThat(accepted.prepare(LOW)).isNull();
    }

    @Test
    void promiseReportsTheVoteOfTheHighestBallot() {
        SlotAcceptor<String> voted =
                SlotAcceptor.<String>empty().accept(LOW, "a").accept(HIGH, "b");

        assertThat(voted.prepare(Ballot.of(3, FIRST)).vote()).isEqualTo(new SlotAcceptor.Vote<>(HIGH, "b"));
    }

    @Test
    void proposerAdoptsTheHighestBallotValueOrElseUsesItsOwn() {
        assertThat(SlotAcceptor.valueToPropose(List.of(), "free")).isEqualTo("free");
        assertThat(SlotAcceptor.valueToPropose(
                        List.of(new SlotAcceptor.Vote<>(HIGH, "b"), new SlotAcceptor.Vote<>(LOW, "a")), "free"))
                .isEqualTo("b");
    }

    // ---- every interleaving

    /**
     * One global state. Messages are never removed, so each may arrive now, later, repeatedly or never.
     *
     * @param promises per ballot, all promises ever sent
     * @param proposed per ballot, its value; empty until it is proposed
     * @param votes all acceptances so far
     */
    private record World(
            List<SlotAcceptor<String>> acceptors, List<Set<Promise>> promises, List<String> proposed, Set<Vote> votes) {
        /** The initial state. */
        static World first() {
            List<SlotAcceptor<String>> acceptors = new ArrayList<>();
            for (int i = 0; i < ACCEPTORS; i++) {
                acceptors.add(SlotAcceptor.empty());
            }
            List<Set<Promise>> promises = new ArrayList<>();
            List<String> proposed = new ArrayList<>();
            for (int i = 0; i < BALLOTS.size(); i++) {
                promises.add(Set.of());
                proposed.add("");
            }
            return new World(acceptors, promises, proposed, Set.of());
        }

        /** The values that a quorum has accepted in a single ballot. */
        Set<String> chosen() {
            Set<String> chosen = new TreeSet<>();
            for (int ballot = 0; ballot < BALLOTS.size(); ballot++) {
                int count = 0;
                for (Vote vote : votes) {
                    count += vote.ballot() == ballot ? 1 : 0;
                }
                if (count >= QUORUM) {
                    chosen.add(proposed.get(ballot));
                }
            }
            return chosen;
        }
    }

    /** @param acceptor the promising acceptor; the vote is null if it has accepted nothing */
    private record Promise(int acceptor, SlotAcceptor.Vote<String> vote) {}

    private record Vote(int acceptor, int ballot) {}

    @Test
    void noInterleavingChoosesTwoValues() {
        Set<World> seen = new HashSet<>();
        ArrayDeque<World> open = new ArrayDeque<>();
        Set<String> everChosen = new TreeSet<>();
        open.add(World.first());
        seen.add(World.first());
        while (!open.isEmpty()) {
            World world = open.poll();
            Set<String> chosen = world.chosen();
            if (chosen.size() > 1) {
                fail("chosen are %s in %s", chosen, world);
            }
            everChosen.addAll(chosen);
            for (World next : next(world)) {
                if (seen.add(next)) {
                    open.add(next);
                }
            }
        }
        assertThat(everChosen).containsExactly("a", "b");
        assertThat(seen.size()).isGreaterThan(STATES_AT_LEAST);
    }

    private static List<World> next(World world) {
        List<World> next = new ArrayList<>();
        for (int ballot = 0; ballot < BALLOTS.size(); ballot++) {
            for (int acceptor = 0; acceptor < ACCEPTORS; acceptor++) {
                add(next, prepared(world, ballot, acceptor));
                add(next, accepted(world, ballot, acceptor));
            }
            next.addAll(proposed(world, ballot));
        }
        return next;
    }

    private static void add(List<World> worlds, World world) {
        if (world != null) {
            worlds.add(world);
        }
    }

    /** An acceptor answers a prepare request. Returns null if the state does not change. */
    private static World prepared(World world, int ballot, int acceptor) {
        SlotAcceptor<String> after = world.acceptors().get(acceptor).prepare(BALLOTS.get(ballot));
        boolean isKnown =
                world.promises().get(ballot).contains(new Promise(acceptor, after == null ? null : after.vote()));
        if (after == null || isKnown && after.equals(world.acceptors().get(acceptor))) {
            return null;
        }
        // Once a proposer has proposed, further promises are irrelevant.
        List<Set<Promise>> promises = world.proposed().get(ballot).isEmpty()
                ? with(
                        world.promises(),
                        ballot,
                        plus(world.promises().get(ballot), new Promise(acceptor, after.vote())))
                : world.promises();
        return new World(with(world.acceptors(), acceptor, after), promises, world.proposed(), world.votes());
    }

    /** A proposer proposes once, based on the promises of any quorum. */
    private static List<World> proposed(World world, int ballot) {
        if (!world.proposed().get(ballot).isEmpty()) {
            return List.of();
        }
        Set<String> values = new TreeSet<>();
        for (Promise one : world.promises().get(ballot)) {
            for (Promise other : world.promises().get(ballot)) {
                if (one.acceptor() < other.acceptor()) {
                    List<SlotAcceptor.Vote<String>> votes = Stream.of(one.vote(), other.vote())
                            .filter(Objects::nonNull)
                            .toList();
                    values.add(SlotAcceptor.valueToPropose(votes, WANTED.get(ballot)));
                }
            }
        }
        return values.stream()
                .map(value -> new World(
                        world.acceptors(),
                        with(world.promises(), ballot, Set.of()),
                        with(world.proposed(), ballot, value),
                        world.votes()))
                .toList();
    }

    /** An acceptor receives a proposal. Returns null if it rejects the proposal or the state does not change. */
    private static World accepted(World world, int ballot, int acceptor) {
        String value = world.proposed().get(ballot);
        SlotAcceptor<String> after =
                value.isEmpty() ? null : world.acceptors().get(acceptor).accept(BALLOTS.get(ballot), value);
        if (after == null) {
            return null;
        }
        Set<Vote> votes = plus(world.votes(), new Vote(acceptor, ballot));
        return new World(with(world.acceptors(), acceptor, after), world.promises(), world.proposed(), votes);
    }

    private static <T> Set<T> plus(Set<T> set, T element) {
        Set<T> more = new HashSet<>(set);
        more.add(element);
        return Set.copyOf(more);
    }

    private static <T> List<T> with(List<T> list, int index, T element) {
        List<T> changed = new ArrayList<>(list);
        changed.set(index, element);
        return List.copyOf(changed);
    }
}
