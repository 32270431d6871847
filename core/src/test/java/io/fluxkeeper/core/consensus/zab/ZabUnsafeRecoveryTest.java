package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.UnsafeRecoveryContract;

class ZabUnsafeRecoveryTest extends UnsafeRecoveryContract {
    @Override
    protected BroadcastCluster cluster(int peers) {
        return new ZabCluster(peers);
    }
}
