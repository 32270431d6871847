package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.tree.Znode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits how many znodes connections can make the replica scan per tick. This covers costly reads with a small
 * reply: descendant counts, and listings that turn out too large. Reads with a large reply are already paced by how
 * fast the client reads them.
 */
final class ScanThrottle {
    /** The number of znodes that one connection may scan per tick. Scanning this many takes a few milliseconds. */
    static final int ZNODES_PER_TICK = 20_000;

    /** The average number of znodes per tick for all connections together. The scanning connections share it equally. */
    static final int TOTAL_ZNODES_PER_TICK = 40_000;

    /** A read that was aborted at a size limit counts as a scan of this many znodes. */
    static final int ABANDONED_SCAN_ZNODES = 10_000;

    private final ReplicaContext context;
    private final Map<Long, Integer> scannedByConnection = new LinkedHashMap<>();

    ScanThrottle(ReplicaContext context) {
        this.context = context;
    }

    void record(long connection, ServerReply reply) {
        int znodes = reply instanceof ServerReply.Counted counted
                ? Math.min(counted.count(), ZooKeeperQueries.COUNTED_MAX)
                : reply instanceof ServerReply.StreamedCount || hasAbandonedScan(reply) ? ABANDONED_SCAN_ZNODES : 0;
        if (znodes > 0) {
            scannedByConnection.merge(connection, znodes, Integer::sum);
        }
    }

    private boolean hasAbandonedScan(ServerReply reply) {
        if (reply instanceof ServerReply.Refused refused) {
            return refused.code() == ErrorCode.REPLY_TOO_LARGE && !isLargeValueRejection(refused);
        } else if (reply instanceof ServerReply.AllRead all) {
            return all.replies().stream().anyMatch(this::hasAbandonedScan);
        }
        return reply instanceof ServerReply.ManyRead many
                && many.results().stream()
                        .anyMatch(result -> result instanceof ReadResult.Refused refused
                                && refused.code() == ErrorCode.REPLY_TOO_LARGE);
    }

    /**
     * Whether a read was rejected because a znode's data, rather than a child listing, was too large. Such a rejection
     * needs no scan, so it does not count against the connection's scan allowance. Counting it would also slow down the
     * client's follow-up reads, which fetch the data in parts.
     */
    private boolean isLargeValueRejection(ServerReply.Refused refused) {
        String path = refused.path();
        Znode znode = path == null ? null : context.state.tree().get(path);
        return znode != null && znode.numChildren() == 0;
    }

    void connectionClosed(long connection) {
        scannedByConnection.remove(connection);
    }

    boolean isThrottled(long connection) {
        return !scannedByConnection.isEmpty() && scannedByConnection.getOrDefault(connection, 0) >= ZNODES_PER_TICK;
    }

    /**
     * Starts a new tick and renews each connection's scan allowance. If a connection exceeded its previous allowance,
     * the excess is deducted from the new one.
     *
     * @return the connections that were throttled
     */
    List<Long> reset() {
        if (scannedByConnection.isEmpty()) {
            return List.of();
        }
        List<Long> throttled =
                scannedByConnection.keySet().stream().filter(this::isThrottled).toList();
        int share = Math.max(1, Math.min(ZNODES_PER_TICK, TOTAL_ZNODES_PER_TICK / scannedByConnection.size()));
        scannedByConnection.replaceAll((connection, znodes) -> znodes - share);
        scannedByConnection.values().removeIf(znodes -> znodes <= 0);
        return throttled;
    }
}
