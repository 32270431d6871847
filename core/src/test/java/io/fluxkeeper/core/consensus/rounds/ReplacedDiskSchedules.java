package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.consensus.rounds.Round.Event;
import io.fluxkeeper.core.consensus.rounds.Round.Fault;
import io.fluxkeeper.core.consensus.rounds.Round.Link;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Draws schedules for five voters in which a disk is replaced during an election. Faults that are drawn independently almost
 * never keep an old leader and a candidate waiting for each other that long.
 */
final class ReplacedDiskSchedules {
    private static final int PEERS = 5;
    private static final int ELECTION_TICKS_MAX = 100;

    private final SplittableRandom random;

    private ReplacedDiskSchedules(long seed) {
        random = new SplittableRandom(seed);
    }

    static Schedule of(long seed) {
        return new Schedule(PEERS, PEERS, new ReplacedDiskSchedules(seed).rounds(), seed);
    }

    private List<Round> rounds() {
        // The candidate will be at position 1, and the new disk at position 2.
        int behind = random.nextInt(3, PEERS);
        int ahead = behind == 3 ? 4 : 3;
        List<Event> last = new ArrayList<>(List.of(new Event(Fault.CRASH, 0)));
        if (random.nextInt(4) > 0) {
            last.add(new Event(Fault.CRASH, 2));
        }
        if (random.nextInt(4) > 0) {
            last.add(new Event(Fault.RESTART, ahead)); // which forgets that the last write was committed
        }
        return List.of(
                round(
                        false,
                        Collections.nCopies(PEERS - 1, Link.CLOSED),
                        ELECTION_TICKS_MAX,
                        List.of(new Event(Fault.CLOCK_STOPS, 0), new Event(Fault.CANDIDATE_STALLS, 0))),
                round(true, allOpen(), random.nextInt(20), List.of(new Event(Fault.CLOCK_STOPS, 0))),
                round(true, allOpen(), random.nextInt(5, 40), List.of()),
                round(true, allOpenBut(behind), random.nextInt(15), List.of(new Event(Fault.CANDIDATE_RESUMES, 0))),
                round(false, Collections.nCopies(PEERS - 1, Link.CLOSED), random.nextInt(5, 40), last));
    }

    private Round round(boolean heals, List<Link> leaderLinks, int ticks, List<Event> events) {
        return new Round(heals, leaderLinks, Set.of(), events, Set.of(), false, ticks, 0);
    }

    private static List<Link> allOpen() {
        return new ArrayList<>(Collections.nCopies(PEERS - 1, Link.OPEN));
    }

    private static List<Link> allOpenBut(int position) {
        List<Link> links = allOpen();
        links.set(position - 1, Link.CLOSED);
        return links;
    }
}
