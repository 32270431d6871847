package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.consensus.rounds.Round.Event;
import io.fluxkeeper.core.consensus.rounds.Round.Fault;
import io.fluxkeeper.core.consensus.rounds.Round.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws schedules of two to eight rounds for five peers. */
final class SampledSchedules {
    private static final int PEERS = 5;

    /** Three wiped disks could be all copies of a write, and five would bootstrap another ensemble. */
    private static final int WIPES_MAX = 2;

    /** Lengths below, around and above the timeouts of an election. */
    private static final List<Integer> TICKS = List.of(0, 1, 2, 3, 5, 8, 12, 18, 25, 25, 40, 60);

    /** Longer than {@code --accept-loss} waits for a leader. */
    private static final int RECOVERY_TICKS = 215;

    private static final List<Fault> ORDINARY_FAULTS = List.of(
            Fault.CLOCK_STOPS,
            Fault.DISK_STOPS,
            Fault.PAUSE,
            Fault.PAUSE,
            Fault.CRASH,
            Fault.RESTART,
            Fault.RESTART_WITH_TRIMMED_LOG);

    private final SplittableRandom random;
    private final List<Fault> faults = new ArrayList<>(ORDINARY_FAULTS);
    private final int voters;
    private int wipes;

    private SampledSchedules(long seed) {
        random = new SplittableRandom(seed);
        voters = oneOf(List.of(1, 2, 3, 3, 3, 3, 4, 5));
        // Most schedules lack each of these, because they weaken what can be checked or drown out the other faults.
        allowInOneOf(3, Fault.RESTART_WIPED);
        allowInOneOf(3, Fault.RESTART_WITH_OLD_DATA);
        allowInOneOf(5, Fault.RESTART_ACCEPTING_LOSS);
    }

    /** @param seed negative for one of the {@link ReplacedDiskSchedules} */
    static Schedule of(long seed) {
        if (seed < 0) {
            return ReplacedDiskSchedules.of(seed);
        }
        SampledSchedules draws = new SampledSchedules(seed);
        List<Round> rounds =
                Stream.generate(draws::round).limit(draws.random.nextInt(2, 9)).toList();
        return new Schedule(PEERS, draws.voters, rounds, seed);
    }

    private void allowInOneOf(int schedules, Fault fault) {
        if (random.nextInt(schedules) == 0) {
            faults.addAll(List.of(fault, fault));
        }
    }

    private Round round() {
        List<Link> links = random.nextBoolean()
                ? Stream.generate(this::link).limit(PEERS - 1).toList()
                : linksBySite();
        List<Event> events = new ArrayList<>();
        if (random.nextInt(3) == 0) { // only a leader whose clock stands still outlasts its successor's election
            events.add(new Event(oneOf(List.of(Fault.CLOCK_STOPS, Fault.PAUSE)), 0));
        }
        Stream.generate(this::event).limit(random.nextInt(3 - events.size())).forEach(events::add);
        boolean recovers = events.stream().anyMatch(event -> event.fault() == Fault.RESTART_ACCEPTING_LOSS);
        return new Round(
                random.nextInt(3) > 0,
                links,
                random.nextInt(4) == 0 ? positions() : Set.of(),
                events,
                random.nextInt(3) > 0 ? positions() : Set.of(),
                random.nextInt(3) == 0,
                oneOf(TICKS) + (recovers ? RECOVERY_TICKS : 0),
                random.nextBoolean() ? random.nextInt(400) : 0);
    }

    /** The first voters are at one site, and the first observers at another. */
    private List<Link> linksBySite() {
        Link toVoters = link();
        Link toObservers = random.nextBoolean() ? Link.OPEN : link();
        return IntStream.range(1, PEERS)
                .mapToObj(position -> position < voters ? toVoters : toObservers)
                .toList();
    }

    private Link link() {
        return random.nextInt(5) < 2 ? Link.OPEN : random.nextBoolean() ? Link.CLOSED : oneOf(List.of(Link.values()));
    }

    private Event event() {
        Fault fault = oneOf(faults);
        if (fault == Fault.RESTART_WIPED && ++wipes > WIPES_MAX) {
            fault = Fault.RESTART;
        }
        return new Event(fault, random.nextBoolean() ? 0 : random.nextInt(PEERS));
    }

    /** Any set but the empty one. */
    private Set<Integer> positions() {
        Set<Integer> positions = new TreeSet<>();
        int bits = random.nextInt(1, 1 << PEERS);
        for (int position = 0; position < PEERS; position++) {
            if ((bits >> position & 1) == 1) {
                positions.add(position);
            }
        }
        return positions;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
