package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;

/**
 * A replica's counters and log positions at the end of an input batch, for metrics and tests.
 *
 * @param attachedSessions sessions attached at this peer
 * @param pendingWrites unanswered writes from local clients
 * @param waitingReads reads that wait for this peer to catch up
 * @param watches watches of the native protocol
 * @param oneShotWatches watches of ZooKeeper clients
 */
public record ReplicaView(
        Effect.Status status,
        Zxid applied,
        Zxid committed,
        Zxid lastLogged,
        long digest,
        long znodes,
        int attachedSessions,
        int pendingWrites,
        int waitingReads,
        int watches,
        int oneShotWatches) {}
