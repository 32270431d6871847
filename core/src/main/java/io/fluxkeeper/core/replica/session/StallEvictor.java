package io.fluxkeeper.core.replica.session;

import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.watch.Watches;
import java.util.TreeSet;

/**
 * Closes the connections that have sessions or watches when this peer stalls or lags. A client that only watches sends
 * no request that could be refused. If its connection stayed open, the client would not notice that events have
 * stopped.
 */
public final class StallEvictor implements ReplicaProcessor {

    public static final String REASON = "this peer is stalled or too slow; try another peer";
    public static final String LOADING = "this peer is loading a snapshot; try another peer";

    private final ReplicaContext context;
    private final Attachments attachments;
    private final Watches watches;
    private boolean evicted;

    public StallEvictor(ReplicaContext context, Attachments attachments, Watches watches) {
        this.context = context;
        this.attachments = attachments;
        this.watches = watches;
    }

    @Override
    public void tick() {
        if (!context.status.stalled()) {
            evicted = false;
        } else if (!evicted && !context.mayRead()) {
            evict(REASON);
        }
    }

    public void evict(String reason) {
        evicted = true;
        TreeSet<Long> connections = new TreeSet<>(attachments.connections());
        connections.addAll(watches.connections());
        connections.forEach(connection -> context.output.closeConnection(connection, reason));
    }
}
