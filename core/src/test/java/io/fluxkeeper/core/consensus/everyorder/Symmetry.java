package io.fluxkeeper.core.consensus.everyorder;

import java.util.ArrayList;
import java.util.List;

/** Symmetry reduction: hashes a state so that permuting interchangeable peers does not change the hash. */
final class Symmetry {
    private final int peers;
    /** The permutations; each maps a position to a peer. */
    private final int[][] orders;
    /** For each permutation and each set of peers, the permuted set. */
    private final int[][] masks;

    Symmetry(Scenario scenario) {
        peers = scenario.peers();
        List<int[]> found = new ArrayList<>();
        collect(scenario, new int[peers], 0, 0, found);
        orders = found.toArray(new int[0][]);
        masks = new int[orders.length][1 << peers];
        for (int order = 0; order < orders.length; order++) {
            for (int mask = 0; mask < 1 << peers; mask++) {
                for (int at = 0; at < peers; at++) {
                    masks[order][mask] |= (mask >> orders[order][at] & 1) << at;
                }
            }
        }
    }

    private void collect(Scenario scenario, int[] order, int length, int used, List<int[]> found) {
        if (length == peers) {
            found.add(order.clone());
            return;
        }
        for (int peer = 0; peer < peers; peer++) {
            if ((used >> peer & 1) == 0 && areEqual(scenario, peer, length)) {
                order[length] = peer;
                collect(scenario, order, length + 1, used | 1 << peer, found);
            }
        }
    }

    private static boolean areEqual(Scenario scenario, int one, int other) {
        return (scenario.learners() >> one & 1) == (scenario.learners() >> other & 1)
                && scenario.sets().stream().allMatch(set -> (set >> one & 1) == (set >> other & 1));
    }

    long fingerprint(World world) {
        long least = Long.MAX_VALUE;
        for (int order = 0; order < orders.length; order++) {
            least = Math.min(least, fingerprint(world, orders[order], masks[order]));
        }
        return least;
    }

    private long fingerprint(World world, int[] order, int[] mask) {
        long hash = mix(
                world.committed(),
                world.established()
                        | world.stood() << 8
                        | world.writes() << 16
                        | world.changes() << 20
                        | world.lost() << 24);
        for (int at = 0; at < peers; at++) {
            Peer peer = world.peer(order[at]);
            hash = mix(
                    hash,
                    peer.history()
                            | (long) peer.memory().settled() << 32
                            | (long) peer.promised() << 40
                            | (long) peer.current() << 48
                            | (peer.votes() ? 1L << 56 : 0));
            hash = mix(hash, peer.memory().begun());
            Leadership leads = peer.leads();
            hash = leads == null ? mix(hash, 1) : fingerprint(hash, leads, order, mask);
        }
        return hash;
    }

    private long fingerprint(long before, Leadership leads, int[] order, int[] mask) {
        long acked = 0;
        long confirmed = 0;
        for (int at = 0; at < peers; at++) {
            acked = acked << 4 | leads.acked(order[at]);
            confirmed = confirmed << World.PEERS_MAX | mask[leads.confirmed(order[at])];
        }
        long hash = mix(
                before,
                leads.history()
                        | (long) leads.memory().settled() << 32
                        | (long) leads.epoch() << 40
                        | (long) leads.phase().ordinal() << 48
                        | (long) leads.before() << 52
                        | (long) leads.changes() << 56);
        hash = mix(hash, leads.memory().begun());
        return mix(
                hash,
                acked | (long) mask[leads.answered()] << 20 | (long) mask[leads.informed()] << 25 | confirmed << 30);
    }

    /** As in SplitMix64. */
    private static long mix(long hash, long next) {
        long mixed = (hash ^ next) + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ mixed >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 31;
    }
}
