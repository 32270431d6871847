package io.fluxkeeper.client.recipe.partition;

import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.Outcome;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.WorkerAssignment;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Assigns partitions to workers while this worker is the leader. Each write is fenced and conditional on the version of
 * the worker's znode, so it fails after a leader change or a concurrent update by that worker. The assigner holds no
 * state that the next leader needs.
 */
final class Assigner {
    /** Maximum number of worker znodes changed per transaction; the rest follow in the next transaction. */
    private static final int CHANGES_MAX = 100;

    private final FluxkeeperClient client;
    private final ZnodePath directory;
    private final int partitions;
    private final Fence fence;
    private final Roster roster;

    Assigner(FluxkeeperClient client, ZnodePath directory, int partitions, Fence fence) {
        this.client = client;
        this.directory = directory;
        this.partitions = partitions;
        this.fence = fence;
        this.roster = new Roster(directory, partitions);
    }

    /** Reassigns partitions whenever a worker's znode changes, and removes dead workers' grants. Never completes. */
    Flux<Void> lead() {
        GrantDirectory grants = new GrantDirectory(client, directory);
        return RetryPolicy.observe(
                        client, ObserveSpec.subtree(directory.value()).downTo(1).includingData())
                .filter(roster::apply)
                .publish(events -> Flux.merge(
                        events.onBackpressureLatest().concatMap(event -> assign(), 1),
                        events.filter(Assigner::mayLeaveGrants)
                                .onBackpressureLatest()
                                .concatMap(event -> grants.sweep(), 1)));
    }

    private static boolean mayLeaveGrants(TreeEvent event) {
        return event instanceof TreeEvent.Exact
                || event instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED;
    }

    /**
     * Writes the next assignment changes. If a worker updates its znode first, the write fails, and the changes are
     * recomputed when that update is observed.
     */
    private Mono<Void> assign() {
        List<Map.Entry<String, WorkerAssignment>> changes = next();
        if (changes.isEmpty()) {
            return Mono.empty();
        }
        return fence.run(multi -> {
                    changes.forEach(change -> multi.set(
                            directory.child(change.getKey()).value(),
                            change.getValue().data(),
                            roster.version(change.getKey())));
                    return multi;
                })
                .retryWhen(QuotaWait.of("assigning partitions in " + directory))
                .doOnNext(done -> written(changes, done))
                .then(Mono.defer(this::assign))
                .onErrorComplete(Assigner::isOutdated);
    }

    private List<Map.Entry<String, WorkerAssignment>> next() {
        SortedMap<String, WorkerAssignment> changes = Balance.changes(partitions, roster.entries());
        return changes.entrySet().stream().limit(CHANGES_MAX).toList();
    }

    private void written(List<Map.Entry<String, WorkerAssignment>> changes, Outcome done) {
        for (int i = 0; i < changes.size(); i++) {
            roster.written(
                    changes.get(i).getKey(),
                    changes.get(i).getValue(),
                    done.stat(i).version());
        }
    }

    private static boolean isOutdated(Throwable failure) {
        return failure instanceof RefusedException
                && (failure instanceof BadVersionException || failure instanceof NoNodeException);
    }
}
