package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.consensus.BroadcastCluster;

/** An in-memory ensemble of {@link Zab} peers. */
public final class ZabCluster extends BroadcastCluster {
    static final ZabTiming TIMING = new ZabTiming(2, 3, 3, 10, 20, 20, 200, 20);
    static final ZabLimits LIMITS = ZabLimits.DEFAULT;

    final ZabTiming timing;
    final ZabLimits limits;

    public ZabCluster(int peers) {
        this(peers, TIMING, LIMITS);
    }

    ZabCluster(int peers, ZabTiming timing, ZabLimits limits) {
        super(
                peers,
                (ensemble, recovered, founders, freshId) ->
                        new Zab(ensemble, timing, recovered, limits, founders, freshId));
        this.timing = timing;
        this.limits = limits;
    }

    /** Creates a cluster that is bootstrapped, has a leader and serves on all peers. */
    static ZabCluster serving(int peers) {
        ZabCluster cluster = new ZabCluster(peers);
        cluster.serve();
        return cluster;
    }
}
