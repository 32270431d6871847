package io.fluxkeeper.core.consensus.everyorder;

import java.util.List;
import java.util.stream.Stream;

/**
 * The input of a search. Peers are numbered from 0, and sets of peers are bit sets.
 *
 * @param sets the voter sets; the first is the initial one, and a leader may propose any of them at any time
 * @param learners new peers that have no vote yet
 */
record Scenario(Algorithm algorithm, List<Integer> sets, int learners, Bounds bounds) {
    /**
     * Creates a scenario from sets written as strings, one letter per peer.
     *
     * @param learners may be empty
     */
    static Scenario of(Algorithm algorithm, Bounds bounds, String learners, String... sets) {
        return new Scenario(
                algorithm, Stream.of(sets).map(PeerNames::peers).toList(), PeerNames.peers(learners), bounds);
    }

    int peers() {
        int all = 0;
        for (int set : sets) {
            all |= set;
        }
        return Integer.bitCount(all);
    }

    World first() {
        Peer[] all = new Peer[peers()];
        for (int peer = 0; peer < all.length; peer++) {
            all[peer] = (learners >> peer & 1) == 0 ? Peer.VOTER : Peer.EMPTY;
        }
        return new World(List.of(all), 0, 0, 0, 0, 0, 0, null);
    }

    @Override
    public String toString() {
        return algorithm + ", sets " + sets.stream().map(PeerNames::names).toList() + ", new peers '"
                + PeerNames.names(learners) + "', " + bounds;
    }
}
