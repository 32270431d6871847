package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.MembershipChangeContract;

class ZabMembershipChangeTest extends MembershipChangeContract {
    @Override
    protected BroadcastCluster cluster(int peers) {
        return new ZabCluster(peers);
    }

    @Override
    protected int electionTicksMax() {
        return 0;
    }
}
