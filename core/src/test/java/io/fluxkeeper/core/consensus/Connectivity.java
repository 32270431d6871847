package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A graph of the links between peers 1 to {@code peers}.
 *
 * @param bits has one bit for each pair of peers, which is set if their link works
 */
public record Connectivity(int peers, int bits) {
    /** The number of graphs between that many peers. */
    public static int count(int peers) {
        return 1 << peers * (peers - 1) / 2;
    }

    public boolean links(PeerId a, PeerId b) {
        int low = Math.min(a.value(), b.value()) - 1;
        int high = Math.max(a.value(), b.value()) - 1;
        return low != high && (bits >> high * (high - 1) / 2 + low & 1) != 0;
    }

    public List<PeerId> neighbours(PeerId peer) {
        return ids().stream().filter(other -> links(peer, other)).toList();
    }

    /** Whether some peer is connected to a majority, counting itself. */
    public boolean allowsLeader() {
        return ids().stream().anyMatch(peer -> neighbours(peer).size() >= peers / 2);
    }

    private List<PeerId> ids() {
        return IntStream.rangeClosed(1, peers).mapToObj(PeerId::new).toList();
    }

    @Override
    public String toString() {
        return ids().stream()
                .map(peer -> peer + "-" + neighbours(peer))
                .toList()
                .toString();
    }
}
