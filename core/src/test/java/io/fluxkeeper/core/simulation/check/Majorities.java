package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Computes quorums during membership changes: a majority of the newest committed voter set that any of the peers knows,
 * and of each set proposed since. It is independent of the production code, which is under test.
 */
public final class Majorities {
    private Majorities() {}

    /** The voter sets in which a majority is required, given all these configurations. */
    public static List<VoterSet> demanded(Collection<JointConfig> known) {
        VoterSet settled = null;
        for (JointConfig each : known) {
            if (settled == null || isNewer(each.committed(), settled)) {
                settled = each.committed();
            }
        }
        List<VoterSet> sets = new ArrayList<>();
        if (settled != null) {
            sets.add(settled);
            for (JointConfig each : known) {
                for (VoterSet begun : each.proposed()) {
                    if (isNewer(begun, settled) && !sets.contains(begun)) {
                        sets.add(begun);
                    }
                }
            }
        }
        return sets;
    }

    private static boolean isNewer(VoterSet set, VoterSet than) {
        return set.leadership() != than.leadership()
                ? set.leadership() > than.leadership()
                : set.number() > than.number();
    }

    /** Whether {@code now} preserves everything in {@code before} that affects quorums. */
    public static boolean isKept(JointConfig before, JointConfig now) {
        return !isNewer(before.committed(), now.committed())
                && before.proposed().stream()
                        .allMatch(set -> now.proposed().contains(set) || !isNewer(set, now.committed()));
    }

    /** Whether these peers are a majority of each set; false if there are no sets. */
    public static boolean areReached(List<VoterSet> sets, Collection<PeerId> agreeing) {
        return !sets.isEmpty()
                && sets.stream()
                        .allMatch(set ->
                                set.peers().stream().filter(agreeing::contains).count() * 2
                                        > set.peers().size());
    }

    /**
     * Finds a subset of these peers that forms a quorum according to its own configurations.
     *
     * @param known the configurations that each peer knows
     * @return null if there is no such subset
     */
    public static @Nullable Set<PeerId> quorumAmong(Map<PeerId, ? extends Collection<JointConfig>> known) {
        List<PeerId> peers = List.copyOf(known.keySet());
        for (int some = (1 << peers.size()) - 1; some > 0; some--) {
            TreeSet<PeerId> quorum = new TreeSet<>();
            List<JointConfig> together = new ArrayList<>();
            for (int i = 0; i < peers.size(); i++) {
                if ((some & 1 << i) != 0) {
                    quorum.add(peers.get(i));
                    together.addAll(known.get(peers.get(i)));
                }
            }
            if (areReached(demanded(together), quorum)) {
                return quorum;
            }
        }
        return null;
    }
}
