package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.UnsafeRecoveryContract;

class ZabUnsafeRecoveryTest extends UnsafeRecoveryContract {
    /** The bits of the random id that choose how many epochs a process skips. */
    private static final long LARGEST_SKIP = 0xFFL << 40;

    @Override
    protected BroadcastCluster cluster(int peers) {
        return new BroadcastCluster(
                peers,
                (ensemble, recovered, founders, freshId) -> new Zab(
                        ensemble, ZabCluster.TIMING, recovered, ZabCluster.LIMITS, founders, freshId | LARGEST_SKIP));
    }
}
