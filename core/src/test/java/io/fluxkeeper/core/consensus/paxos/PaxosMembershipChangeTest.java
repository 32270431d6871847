package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.MembershipChangeContract;

class PaxosMembershipChangeTest extends MembershipChangeContract {
    @Override
    protected BroadcastCluster cluster(int peers) {
        return new PaxosCluster(peers);
    }

    @Override
    protected int electionTicksMax() {
        return PaxosCluster.TIMING.electionTicks();
    }
}
