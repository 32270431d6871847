package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * One configuration of voters. Configurations are ordered by {@code leadership}, then by {@code number}.
 *
 * @param leadership the epoch or ballot of the leader that proposed it; 0 for the bootstrap configuration
 * @param number its sequence number under that leader; negative for a forced configuration
 */
public record VoterSet(long leadership, int number, SortedSet<PeerId> peers) {
    public VoterSet {
        peers = Collections.unmodifiableSortedSet(new TreeSet<>(peers));
    }

    /** Creates the initial configuration. Used for a new ensemble, and by a peer that has no stored configuration. */
    public static VoterSet initial(Collection<PeerId> peers) {
        return new VoterSet(0, 0, new TreeSet<>(peers));
    }

    /** The forced configuration of unsafe recovery, with {@code peer} as the only voter. */
    public static VoterSet forced(PeerId peer, long leadership) {
        return new VoterSet(leadership, -peer.value(), new TreeSet<>(java.util.List.of(peer)));
    }

    /** The ordinary configuration that replaces this forced one. Those of two peers keep their order. */
    VoterSet confirmed() {
        return new VoterSet(leadership, number + PeerId.MAX, peers);
    }

    /** The configuration that the given leader proposes after this one. */
    public VoterSet next(long proposer, SortedSet<PeerId> voters) {
        return new VoterSet(proposer, proposer == leadership ? Math.max(0, number) + 1 : 1, voters);
    }

    /** Whether this configuration was forced by unsafe recovery rather than agreed by a majority. */
    public boolean isForced() {
        return number < 0;
    }

    public boolean isNewerThan(VoterSet other) {
        return leadership != other.leadership ? leadership > other.leadership : number > other.number;
    }
}
