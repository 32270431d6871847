package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.UnsafeRecoveryContract;

class PaxosUnsafeRecoveryTest extends UnsafeRecoveryContract {
    @Override
    protected BroadcastCluster cluster(int peers) {
        return new PaxosCluster(peers);
    }
}
