package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.consensus.rounds.Round.Event;
import io.fluxkeeper.core.consensus.rounds.Round.Fault;
import io.fluxkeeper.core.consensus.rounds.Round.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Every schedule of two rounds for three voters and an observer, which is the smallest ensemble that can replace a voter. In
 * each round, each of the leader's links is open, closed or silent, and the leader runs on, or its clock or disk stops, or it
 * is paused or crashes. In at most one round, the operator asks for any other set of voters. Of two schedules that differ only
 * by swapping the two followers, one is left out.
 */
final class TwoRoundSchedules {
    private static final int PEERS = 4;
    private static final int VOTERS = 3;
    private static final int FIRST_VOTERS = (1 << VOTERS) - 1;

    /** Enough for a timeout, an election and a change of the voters. */
    private static final int TICKS = 25;

    private static final List<Link> LINKS = List.of(Link.OPEN, Link.CLOSED, Link.SILENT);
    private static final List<List<Event>> EVENTS = List.of(
            List.of(),
            List.of(new Event(Fault.CLOCK_STOPS, 0)),
            List.of(new Event(Fault.DISK_STOPS, 0)),
            List.of(new Event(Fault.PAUSE, 0)),
            List.of(new Event(Fault.CRASH, 0)));

    private static final List<Choice[]> ALL = enumerate();

    /**
     * One round. The numbers of links and events are indexes.
     *
     * @param voters a bit for each wanted voter; 0 for no change
     */
    private record Choice(int follower, int otherFollower, int observer, int events, int voters) {
        Choice swapped() {
            return new Choice(
                    otherFollower, follower, observer, events, voters & 0b1001 | (voters & 2) << 1 | (voters & 4) >> 1);
        }

        /** Orders a choice and its swapped form. */
        int rank() {
            return (voters * LINKS.size() + follower) * LINKS.size() + otherFollower;
        }

        Round round() {
            Set<Integer> wanted = new TreeSet<>(IntStream.range(0, PEERS)
                    .filter(position -> (voters >> position & 1) == 1)
                    .boxed()
                    .toList());
            List<Link> links = List.of(LINKS.get(follower), LINKS.get(otherFollower), LINKS.get(observer));
            return new Round(true, links, Set.of(), EVENTS.get(events), wanted, false, TICKS, 0);
        }
    }

    private TwoRoundSchedules() {}

    static int count() {
        return ALL.size();
    }

    static Schedule of(long index) {
        Choice[] choices = ALL.get((int) index);
        return new Schedule(PEERS, VOTERS, List.of(choices[0].round(), choices[1].round()), index);
    }

    private static List<Choice[]> enumerate() {
        List<Choice> choices = choices();
        List<Choice[]> pairs = new ArrayList<>();
        for (Choice first : choices) {
            int order = Integer.compare(first.rank(), first.swapped().rank());
            for (Choice second : choices) {
                if ((first.voters == 0 || second.voters == 0)
                        && (order < 0
                                || order == 0
                                        && second.rank() <= second.swapped().rank())) {
                    pairs.add(new Choice[] {first, second});
                }
            }
        }
        return pairs;
    }

    private static List<Choice> choices() {
        int states = LINKS.size();
        List<Choice> choices = new ArrayList<>();
        for (int voters = 0; voters < 1 << PEERS; voters++) {
            for (int links = 0; voters != FIRST_VOTERS && links < states * states * states; links++) {
                for (int events = 0; events < EVENTS.size(); events++) {
                    choices.add(new Choice(
                            links % states, links / states % states, links / states / states, events, voters));
                }
            }
        }
        return choices;
    }
}
