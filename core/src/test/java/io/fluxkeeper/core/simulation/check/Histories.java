package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records every delivered entry and its predecessor, for runs in which the history may fork. */
public final class Histories implements Checker {
    /**
     * Identifies a transaction together with its predecessors: two histories may share a zxid but never a chain hash.
     */
    public record Place(Zxid zxid, long chain) {}

    private final Map<Place, ReplicatedEntry> entries = new LinkedHashMap<>();
    private final Map<Zxid, Set<Place>> places = new TreeMap<>();
    private final TreeMap<PeerId, Place> last = new TreeMap<>();

    @Override
    public void started(PeerId peer, RecoveredLog log) {
        last.remove(peer);
        log.entries().stream()
                .filter(entry -> !entry.zxid().isAfter(log.applied()))
                .forEach(entry -> delivered(peer, entry));
    }

    @Override
    public void installed(PeerId peer, Zxid zxid) {
        last.remove(peer);
        Set<Place> possible = places.getOrDefault(zxid, Set.of());
        if (possible.size() == 1) {
            last.put(peer, possible.iterator().next());
        }
    }

    @Override
    public void delivered(PeerId peer, ReplicatedEntry entry) {
        Place place = new Place(entry.zxid(), entry.chain());
        entries.put(place, entry);
        places.computeIfAbsent(entry.zxid(), zxid -> new HashSet<>()).add(place);
        last.put(peer, place);
    }

    /** The peer's last transaction; null if it is unknown since the peer started or installed a snapshot. */
    public @Nullable Place last(PeerId peer) {
        return last.get(peer);
    }

    /** That transaction and all its predecessors. */
    public Set<Place> upTo(Place end) {
        Set<Place> all = new HashSet<>();
        for (Place at = end; at != null && all.add(at); ) {
            at = before(at);
        }
        return all;
    }

    private @Nullable Place before(Place place) {
        ReplicatedEntry entry = entries.get(place);
        return entry == null
                ? null
                : places.getOrDefault(entry.previous(), Set.of()).stream()
                        .filter(candidate -> entry.isChainedTo(candidate.zxid(), candidate.chain()))
                        .findFirst()
                        .orElse(null);
    }

    /** All transactions that belong to none of these histories. */
    public List<ReplicatedEntry> without(Collection<Place> kept) {
        List<ReplicatedEntry> others = new ArrayList<>();
        entries.forEach((place, entry) -> {
            if (entry.payload().length > 0 && !kept.contains(place)) {
                others.add(entry);
            }
        });
        return others;
    }
}
