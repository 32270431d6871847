package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;

/**
 * One call to acquire a lock. The acquisition restarts in the next session after a session expiry, and after a delay
 * following a transient failure. The fields are guarded by this object's monitor, and no signal is emitted while the
 * monitor is held. The thread that ends the acquisition (by cancellation, failure or success) either hands the lock
 * nodes to the subscriber or deletes them.
 */
final class Acquisition implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(Acquisition.class);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final FluxkeeperClient client;
    private final LockSpec spec;
    private final CoreSubscriber<? super Lease> actual;

    /**
     * The running steps of this acquisition, which are cancelled when the acquisition ends. The step that creates the
     * lock nodes is not included, because it must never be cancelled.
     */
    private final Disposable.Composite waiting = Disposables.composite();

    /** The lock paths at which a Curator node was found ahead in the queue. */
    private final Set<ZnodePath> withCurator = ConcurrentHashMap.newKeySet();

    private boolean requested;
    private boolean ended;
    private @Nullable LockNodes lockNodes;

    /** The transient failure that caused the last retry, or null. */
    private @Nullable Throwable lastTransientFailure;

    /** Holds the acquired lease until the subscriber signals demand; otherwise null. */
    private @Nullable Lease ready;

    Acquisition(FluxkeeperClient client, LockSpec spec, CoreSubscriber<? super Lease> actual) {
        this.client = client;
        this.spec = spec;
        this.actual = actual;
    }

    void start() {
        Duration timeout = spec.timeout();
        if (timeout != null && !timeout.isZero()) {
            waiting.add(Mono.delay(timeout).subscribe(late -> fail(timeoutError(timeout))));
        }
        begin();
    }

    private synchronized TimeoutException timeoutError(Duration timeout) {
        if (lastTransientFailure != null || client.leaseLeft().isZero()) {
            String reason =
                    lastTransientFailure == null ? "the service has not responded" : lastTransientFailure.getMessage();
            return new TimeoutException(
                    "the lock on " + spec + " could not be acquired within " + timeout.toMillis() + " ms: " + reason);
        }
        return new TimeoutException("the lock on " + spec + " is already held"
                + (timeout.isZero() ? "" : " and was not released within " + timeout.toMillis() + " ms"));
    }

    private void begin() {
        Mono<LockNodeCreator> entering = awaitSession()
                .switchIfEmpty(Mono.fromRunnable(this::failWithClientError))
                .flatMap(opened -> {
                    FluxkeeperClient session = client.inSession(opened.session());
                    LeaseTimer leaseTimer = LeaseTimer.of(session, opened.session(), spec.notice());
                    return LockNodeCreator.to(spec, client, session, Set.copyOf(withCurator))
                            .doOnNext(creator -> createNodes(creator, leaseTimer));
                });
        follow(entering, () -> {});
    }

    /**
     * Waits until the client has a session. A try-lock waits for at most the session timeout, because no acquisition
     * timeout would end its wait.
     */
    private Mono<SessionEvent.Opened> awaitSession() {
        Mono<SessionEvent.Opened> opened =
                client.sessionEvents().ofType(SessionEvent.Opened.class).next();
        Duration limit = client.sessionTimeout();
        return spec.isTryLock() ? opened.timeout(limit, Mono.error(() -> timeoutError(limit))) : opened;
    }

    /**
     * Runs a step that is cancelled when the acquisition ends. A finished step is removed from {@link #waiting}, so
     * that retries do not accumulate there during an outage.
     */
    private void follow(Mono<?> step, Runnable done) {
        Disposable.Swap following = Disposables.swap();
        waiting.add(following);
        following.update(step.doFinally(end -> waiting.remove(following)).subscribe(null, this::failed, done));
    }

    /**
     * Fails the acquisition after the client has terminated. Any call on a terminated client fails with the reason for
     * the termination, so a dummy call obtains that error.
     */
    private void failWithClientError() {
        client.raw().exists("/").subscribe(ignored -> {}, this::fail);
    }

    /**
     * Creates the lock nodes. This step is never cancelled: the service might still create the nodes, and the client
     * would not learn their names and could not delete them.
     */
    private void createNodes(LockNodeCreator creator, LeaseTimer leaseTimer) {
        if (!isOver()) {
            creator.create().subscribe(taken -> onNodesCreated(taken, leaseTimer), this::failed);
        }
    }

    private void onNodesCreated(LockNodes taken, LeaseTimer leaseTimer) {
        boolean unwanted;
        synchronized (this) {
            unwanted = ended;
            lockNodes = taken;
        }
        if (unwanted) {
            deleteNodes(taken);
        } else {
            List<WaitQueue> queues = taken.all().stream()
                    .map(node -> new WaitQueue(taken.session(), node))
                    .toList();
            follow(awaitGrant(queues, leaseTimer), () -> granted(taken, queues, leaseTimer));
        }
    }

    private Mono<Void> awaitGrant(List<WaitQueue> queues, LeaseTimer leaseTimer) {
        Mono<Void> busy = spec.isTryLock() ? Mono.error(() -> timeoutError(Duration.ZERO)) : null;
        Mono<Void> turns = Flux.fromIterable(queues)
                .flatMap(queue -> queue.awaitTurn(busy), LockSpec.NODES_MAX)
                .then();
        return Mono.firstWithSignal(
                        turns.retryWhen(RetryPolicy.of("waiting for the lock on " + spec))
                                .then(leaseTimer.awaitValid())
                                .thenReturn(true),
                        leaseTimer.sessionOver().thenReturn(false))
                .flatMap(ours -> ours ? Mono.empty() : Mono.error(new SessionExpiredException(leaseTimer.session())));
    }

    private void granted(LockNodes taken, List<WaitQueue> queues, LeaseTimer leaseTimer) {
        taken.notifyNextWaiter();
        Lease lease = new Lease(taken, queues, leaseTimer, spec);
        synchronized (this) {
            if (ended) {
                return; // end() has already deleted the lock nodes
            }
            if (!requested) {
                ready = lease;
                return;
            }
            ended = true;
        }
        emit(lease);
    }

    private void emit(Lease lease) {
        waiting.dispose();
        actual.onNext(lease);
        actual.onComplete();
    }

    @Override
    public void request(long n) {
        Lease lease;
        synchronized (this) {
            requested |= Operators.validate(n);
            lease = ready;
            if (ended || lease == null) {
                return;
            }
            ended = true;
        }
        emit(lease);
    }

    @Override
    public void cancel() {
        end();
    }

    /**
     * Handles a failed step. If the session or a lock node was lost, the acquisition starts over immediately. After a
     * transient failure, the acquisition starts over after a delay, unless it is a try-lock. Any other failure goes to
     * the subscriber.
     */
    private void failed(Throwable failure) {
        if (failure instanceof WaitQueue.BehindCuratorException behind) {
            withCurator.add(behind.path);
        }
        boolean lostLockNode = failure instanceof WaitQueue.LockNodeGoneException
                || failure instanceof WaitQueue.BehindCuratorException
                || failure instanceof SessionExpiredException;
        if (!lostLockNode && (spec.isTryLock() || !RetryPolicy.isTransient(failure))) {
            fail(failure);
            return;
        }
        LockNodes lost;
        synchronized (this) {
            if (ended) {
                return;
            }
            lost = lockNodes;
            lockNodes = null;
            lastTransientFailure = lostLockNode ? null : failure;
        }
        if (lost != null) {
            deleteNodes(lost);
        }
        if (lostLockNode) {
            begin();
        } else {
            LOG.info("acquiring the lock on {} failed and will be retried: {}", spec, failure.toString());
            follow(Mono.delay(PAUSE), this::begin);
        }
    }

    private void fail(Throwable failure) {
        if (end()) {
            actual.onError(failure);
        }
    }

    /** Ends the acquisition and deletes its lock nodes. Returns false if the acquisition had already ended. */
    private boolean end() {
        LockNodes left;
        synchronized (this) {
            if (ended) {
                return false;
            }
            ended = true;
            left = lockNodes;
        }
        waiting.dispose();
        if (left != null) {
            deleteNodes(left);
        }
        return true;
    }

    private synchronized boolean isOver() {
        return ended;
    }

    private static void deleteNodes(LockNodes nodes) {
        nodes.delete().subscribe();
    }
}
