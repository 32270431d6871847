package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.support.Fallback;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Set;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** Contends for a lock with ordinary reads, writes and watches; see {@link Fallback}. */
final class AssembledLock implements LockAttempt {
    private final FluxkeeperClient client;
    private final LockSpec spec;
    private final LeaseTimer lease;
    private final Set<ZnodePath> withCurator;
    private final Listener listener;
    private final Disposable.Swap steps = Disposables.swap();

    /** The creation of the lock nodes. It is never cancelled, because the client would not learn which nodes to delete. */
    private Mono<LockNodes> created = Mono.empty();

    /** @param withCurator the paths at which an attempt has found a Curator node ahead of it; this attempt adds to them */
    AssembledLock(
            FluxkeeperClient client, LockSpec spec, LeaseTimer lease, Set<ZnodePath> withCurator, Listener listener) {
        this.client = client;
        this.spec = spec;
        this.lease = lease;
        this.withCurator = withCurator;
        this.listener = listener;
    }

    @Override
    public void start(Context context) {
        steps.update(LockNodeCreator.to(spec, client, lease.client(), Set.copyOf(withCurator))
                .flatMap(this::create)
                .flatMap(this::contend)
                .subscribe(null, this::failed, () -> listener.onLost(null), context));
    }

    private synchronized Mono<LockNodes> create(LockNodeCreator creator) {
        created = steps.isDisposed() ? Mono.empty() : creator.create().cache();
        return created;
    }

    /** Completes when the lock is lost. */
    private Mono<Void> contend(LockNodes nodes) {
        List<WaitQueue> queues = nodes.all().stream()
                .map(node -> new WaitQueue(lease.client(), node))
                .toList();
        Mono<Void> busy = spec.isTryLock()
                ? Mono.fromRunnable(() -> listener.onWaiting(null)).then(Mono.never())
                : null;
        Mono<Void> turns = Flux.fromIterable(queues)
                .flatMap(queue -> queue.awaitTurn(busy), LockSpec.NODES_MAX)
                .then()
                .retryWhen(Retries.of("waiting for the lock on " + spec));
        return Mono.firstWithSignal(turns, lease.failWhenSessionOver()).then(Mono.defer(() -> {
            nodes.notifyNextWaiter();
            listener.onGranted(nodes.taken(), nodes.paths());
            return LockNodeMonitor.awaitLoss(lease, queues);
        }));
    }

    private void failed(Throwable failure) {
        if (failure instanceof WaitQueue.BehindCuratorException behind) {
            withCurator.add(behind.path);
            listener.onLost(null);
        } else {
            listener.onLost(failure instanceof WaitQueue.LockNodeGoneException ? null : failure);
        }
    }

    @Override
    public Mono<Void> release() {
        steps.dispose();
        synchronized (this) {
            return created.onErrorComplete().flatMap(LockNodes::delete);
        }
    }
}
