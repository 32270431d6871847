package io.fluxkeeper.core.consensus.rounds;

import java.util.List;
import java.util.stream.Collectors;

/**
 * An ensemble and its rounds.
 *
 * @param voters how many of the peers vote at first
 * @param seed determines the election timeouts, and the order of messages where a round leaves it open
 */
record Schedule(int peers, int voters, List<Round> rounds, long seed) {
    @Override
    public String toString() {
        return voters + " voters among " + peers + " peers\n"
                + rounds.stream().map(Round::toString).collect(Collectors.joining("\n"));
    }
}
