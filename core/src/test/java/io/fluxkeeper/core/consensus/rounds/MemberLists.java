package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The operator's member lists. As in the product, a list is a log entry, and takes effect at each peer that applies it. */
final class MemberLists {
    private final BroadcastCluster cluster;
    private final SortedSet<PeerId> initial;
    private final Map<String, SortedSet<PeerId>> listsByPayload = new HashMap<>();
    private final Map<PeerId, SortedSet<PeerId>> passedOn = new HashMap<>();
    private final Set<Long> askedLeaderships = new HashSet<>();
    private @Nullable String wanted;

    MemberLists(BroadcastCluster cluster, SortedSet<PeerId> initial) {
        this.cluster = cluster;
        this.initial = initial;
        cluster.ids.forEach(id -> passedOn.put(id, initial));
    }

    /** Has the list written at each leader from now on. */
    void want(SortedSet<PeerId> voters) {
        wanted = "voters " + voters;
        listsByPayload.put(wanted, voters);
        askedLeaderships.clear();
    }

    void advance() {
        for (BroadcastHost host : cluster.hosts()) {
            if (host.isUp()) {
                SortedSet<PeerId> stored = storedAt(host);
                if (!stored.equals(passedOn.put(host.id(), stored))) {
                    ObservedEnsemble.storeMemberList(cluster, host, stored);
                }
                if (wanted != null
                        && host.hasAnnouncedLeading()
                        && !stored.equals(listsByPayload.get(wanted))
                        && askedLeaderships.add(host.status().epoch())) {
                    host.propose(wanted);
                }
            }
        }
    }

    void onStart(BroadcastHost host) {
        passedOn.put(host.id(), storedAt(host));
        ObservedEnsemble.storeMemberList(cluster, host, storedAt(host));
    }

    /** The voters in the last list that the peer has applied. */
    SortedSet<PeerId> storedAt(BroadcastHost host) {
        List<ReplicatedEntry> applied = host.applied();
        for (int i = applied.size() - 1; i >= 0; i--) {
            SortedSet<PeerId> voters = listsByPayload.get(Clients.payload(applied.get(i)));
            if (voters != null) {
                return voters;
            }
        }
        return initial;
    }
}
