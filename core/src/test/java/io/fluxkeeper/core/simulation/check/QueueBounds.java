package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaView;
import java.util.function.ToIntFunction;

/** I14: a replica's queues stay within their bounds. */
public final class QueueBounds implements Checker {
    private final ToIntFunction<PeerId> recipeStreams;

    /** @param recipeStreams a peer's lock and consumer streams, which it reports as watches, but which only its host limits */
    public QueueBounds(ToIntFunction<PeerId> recipeStreams) {
        this.recipeStreams = recipeStreams;
    }

    @Override
    public void drained(PeerId peer, ReplicaView view, ReplicaConfig.Bounds bounds) {
        check(peer, "pending writes", view.pendingWrites(), bounds.pendingWritesMax());
        check(peer, "waiting reads", view.waitingReads(), bounds.waitingReadsMax());
        check(peer, "watches", view.watches() - recipeStreams.applyAsInt(peer), bounds.subscriptionsMax());
    }

    private static void check(PeerId peer, String queue, int size, int max) {
        if (size > max) {
            throw new Violation("queue bounds", "peer %s has %s %s, bound is %s", peer, size, queue, max);
        }
    }
}
