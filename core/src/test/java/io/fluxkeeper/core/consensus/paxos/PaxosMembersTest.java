package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.MembersContract;

class PaxosMembersTest extends MembersContract {
    @Override
    protected BroadcastCluster cluster(int peers) {
        return new PaxosCluster(peers);
    }

    @Override
    protected int electionTicksMax() {
        return PaxosCluster.TIMING.electionTicks();
    }
}
