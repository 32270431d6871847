package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.OtherHistoryException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Detects the deletion of a holder's lock nodes. An operator may delete them, or restore a backup that lacks them;
 * another client can then acquire the lock although the holder's session is alive.
 */
final class LockNodeMonitor {
    /**
     * The delay before the lock nodes are watched, which avoids a watch for briefly held locks. No deletion is missed,
     * because the watch replays all changes after {@link #seen}.
     */
    private static final Duration WATCH_DELAY = Duration.ofMillis(20);

    private final FluxkeeperClient session;
    private final LockNode node;
    private final Set<ZnodePath> znodes;

    /** The zxid at which the lock nodes were last known to exist. */
    private volatile Zxid seen;

    private LockNodeMonitor(FluxkeeperClient session, WaitQueue queue) {
        this.session = session;
        this.node = queue.node();
        this.znodes = node.names().stream().map(node::pathOf).collect(Collectors.toCollection(LinkedHashSet::new));
        this.seen = queue.seen();
    }

    /** Completes when any of the lock nodes is gone, or the session has ended. Uses one watch per lock path. */
    static Mono<Void> awaitLoss(LeaseTimer lease, List<WaitQueue> queues) {
        return Mono.delay(WATCH_DELAY)
                .flatMap(late -> awaitDeletion(lease.client(), queues).takeUntilOther(lease.sessionOver()));
    }

    private static Mono<Void> awaitDeletion(FluxkeeperClient session, List<WaitQueue> queues) {
        return Flux.fromIterable(queues)
                .flatMap(
                        queue -> new LockNodeMonitor(session, queue)
                                .awaitDeletion()
                                .thenReturn(true),
                        LockSpec.NODES_MAX)
                .next()
                .then();
    }

    private Mono<Void> awaitDeletion() {
        return Mono.defer(this::awaitPossibleDeletion)
                .then(Mono.defer(this::allExist))
                .retryWhen(
                        Retries.of("checking the lock nodes of " + node.part().path()))
                .repeat()
                .takeWhile(all -> all)
                .then();
    }

    /**
     * Completes when a lock node may have been deleted. That is the case when the watch reports a deletion, when the
     * watch resyncs and may have skipped a deletion, or when the service was restored from a backup.
     */
    private Mono<Void> awaitPossibleDeletion() {
        WatchSpec deletions = znodes.size() == 1
                ? WatchSpec.znode(node.pathOf(node.first()).value())
                : WatchSpec.children(node.part().path().value());
        return session.watch(deletions.only(EventType.DELETED).after(seen))
                .filter(event -> event instanceof TreeEvent.Exact
                        || event instanceof TreeEvent.Changed changed && znodes.contains(changed.path()))
                .next()
                .map(TreeEvent::zxid)
                .onErrorResume(OtherHistoryException.class, restored -> Mono.just(restored.zxid()))
                .doOnNext(zxid -> seen = zxid)
                .then();
    }

    private Mono<Boolean> allExist() {
        return Flux.fromIterable(znodes)
                .flatMap(znode -> session.raw().exists(znode.value()))
                .count()
                .map(existing -> existing == znodes.size());
    }
}
