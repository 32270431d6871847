package io.fluxkeeper.core.consensus.rounds;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads at every peer that believes that it leads, and checks the reads. A write counts as acknowledged once any
 * peer has delivered it. {@link BroadcastCluster} checks that all peers deliver the same.
 */
final class Clients {
    private final BroadcastCluster cluster;

    /** For each pending read, the last write that was acknowledged before the read began. */
    private final Map<Long, Zxid> mustSee = new HashMap<>();

    private final Set<String> usedLeaderships = new HashSet<>();
    private long requests;

    Clients(BroadcastCluster cluster) {
        this.cluster = cluster;
    }

    void useEveryLeader() {
        usedLeaderships.clear();
        useNewLeaders();
    }

    void useNewLeaders() {
        for (BroadcastHost host : cluster.hosts()) {
            if (host.hasAnnouncedLeading()
                    && usedLeaderships.add(host.id() + "/" + host.status().epoch())) {
                read(host, null);
                cluster.hosts().stream()
                        .filter(other -> follows(other, host))
                        .forEach(follower -> read(host, follower.id()));
                host.propose("write " + ++requests);
            }
        }
    }

    /** A follower's request counts only in the leadership and on the link in which it was sent. */
    private boolean follows(BroadcastHost follower, BroadcastHost leader) {
        return follower != leader
                && follower.isUp()
                && follower.isServing()
                && leader.id().equals(follower.status().leader())
                && follower.status().epoch() == leader.status().epoch();
    }

    private void read(BroadcastHost leader, @Nullable PeerId follower) {
        List<ReplicatedEntry> acknowledged = cluster.canonical();
        mustSee.put(
                ++requests,
                acknowledged.isEmpty()
                        ? Zxid.ZERO
                        : acknowledged.get(acknowledged.size() - 1).zxid());
        leader.requestReadIndex(requests, follower);
    }

    void onRead(PeerId leader, Effect.ReadIndexReady read) {
        Zxid acknowledged = mustSee.remove(read.token());
        if (cluster.hasOneHistory && acknowledged.isAfter(read.zxid())) {
            throw new AssertionError("stale read: peer " + leader + " confirms the read index " + read.zxid() + ", but "
                    + acknowledged + " was acknowledged before the read began");
        }
    }

    static String payload(ReplicatedEntry entry) {
        return new String(entry.payload(), UTF_8);
    }
}
