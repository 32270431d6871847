package io.fluxkeeper.core.replica.session;

import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.read.ReadProcessor;
import io.fluxkeeper.core.watch.Watches;
import java.util.TreeSet;

/**
 * Closes the connections that have sessions or watches when this peer stops answering reads: at once if it stalls or is
 * removed, and after {@code replica.readWait} without a quorum, which outlasts an ordinary election. A client that only
 * watches sends no request that could be refused, so it would otherwise not notice that events have stopped.
 */
public final class StallEvictor implements ReplicaProcessor {

    public static final String REASON = "this peer is stalled or too slow; try another peer";
    public static final String REMOVED = "this peer is no longer a member of the ensemble";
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
        if (context.mayRead()) {
            evicted = false;
        } else if (!evicted) {
            evict(reason());
        }
    }

    /** A peer may accept watches and stop serving again between two ticks. */
    @Override
    public void leaderFound() {
        evicted = false;
    }

    private String reason() {
        if (context.hasLeft()) {
            return REMOVED;
        }
        return context.status.stalled() ? REASON : ReadProcessor.NOT_SERVING;
    }

    public void evict(String reason) {
        evicted = true;
        TreeSet<Long> connections = new TreeSet<>(attachments.connections());
        connections.addAll(watches.connections());
        connections.forEach(connection -> context.output.closeConnection(connection, reason));
    }
}
