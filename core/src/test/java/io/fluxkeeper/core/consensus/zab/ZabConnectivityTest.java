package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.ConnectivityContract;

class ZabConnectivityTest extends ConnectivityContract {
    @Override
    protected BroadcastCluster cluster(int peers, int historyEntriesKept) {
        ZabLimits limits = ZabLimits.DEFAULT.withHistory(historyEntriesKept, 1 << 20, 1 << 20);
        return new ZabCluster(peers, ZabCluster.TIMING, limits);
    }
}
