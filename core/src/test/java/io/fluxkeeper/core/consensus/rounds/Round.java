package io.fluxkeeper.core.consensus.rounds;

import java.util.List;
import java.util.Set;

/**
 * The faults of one round. A peer is named by its position: 0 is the peer that leads when the round begins, and the others
 * keep their first positions, with the voters before the observers.
 *
 * @param heals whether the faults of earlier rounds end
 * @param leaderLinks the leader's links to the positions from 1 on
 * @param apart the positions that lose their links to all other peers but the leader
 * @param events what happens to single peers, once the leader has had its write and its read
 * @param voters the first positions of the peers that the operator wants as voters; empty for no change
 * @param duringChange whether the faults wait until the leader has just proposed these voters
 * @param ticks the round's length
 * @param lastSteps how many steps of one more tick happen, in a random order, so that the next round interrupts an exchange
 */
record Round(
        boolean heals,
        List<Link> leaderLinks,
        Set<Integer> apart,
        List<Event> events,
        Set<Integer> voters,
        boolean duringChange,
        int ticks,
        int lastSteps) {
    boolean has(Fault fault) {
        return events.stream().anyMatch(event -> event.fault() == fault);
    }

    /** A silent link keeps its messages, and delivers them when it heals. */
    enum Link {
        OPEN,
        CLOSED,
        SILENT,
        SILENT_TO_LEADER,
        SILENT_FROM_LEADER
    }

    enum Fault {
        CLOCK_STOPS,
        DISK_STOPS,
        /** The clock and the disk stop, and the peer hears nothing. */
        PAUSE,
        /** The peer is down until the faults end. */
        CRASH,
        RESTART,
        /** Only a snapshot can then bring a lagging peer up to date. */
        RESTART_WITH_TRIMMED_LOG,
        RESTART_WIPED,
        /** The peer has no synced ballot, as in the data of a release before 0.6.0. */
        RESTART_WITH_OLD_DATA,
        RESTART_ACCEPTING_LOSS,
        /**
         * The next candidate is paused as soon as it has one promise, which ends the round. The peer that promised loses power,
         * and returns with a new disk. From then on, they have the positions 1 and 2.
         */
        CANDIDATE_STALLS,
        /** The candidate does not notice its dead link until the next healing. */
        CANDIDATE_RESUMES
    }

    record Event(Fault fault, int position) {
        @Override
        public String toString() {
            return fault + " of " + position;
        }
    }
}
