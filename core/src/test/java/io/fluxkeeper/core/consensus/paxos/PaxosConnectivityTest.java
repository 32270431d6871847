package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.ConnectivityContract;
import java.util.SplittableRandom;

class PaxosConnectivityTest extends ConnectivityContract {
    @Override
    protected BroadcastCluster cluster(int peers, int historyEntriesKept) {
        PaxosLimits limits = PaxosLimits.DEFAULT.withHistory(historyEntriesKept, 1 << 20, 1 << 20);
        return new PaxosCluster(peers, PaxosCluster.TIMING, limits, new SplittableRandom(peers));
    }
}
