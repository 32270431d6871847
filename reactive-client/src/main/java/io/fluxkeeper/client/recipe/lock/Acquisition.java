package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.recipe.support.Outlasting;
import io.fluxkeeper.client.recipe.support.Tenure;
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
 * One call to acquire a lock. If the session expires while it waits, it starts over in the next session; after a
 * transient failure, it starts over after a delay. The fields are guarded by this object's monitor, and no signal is
 * emitted while holding it. The thread that ends the acquisition (by cancellation, failure or success) either hands the
 * lock nodes to the subscriber or deletes them.
 */
final class Acquisition implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(Acquisition.class);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final FluxkeeperClient client;
    private final LockSpec spec;
    private final CoreSubscriber<? super Lease> actual;

    /** The steps that can be cancelled at any time, which is all of them except creating the lock nodes. */
    private final Disposable.Composite waiting = Disposables.composite();

    /** The lock paths at which a Curator node was found ahead in the queue. */
    private final Set<ZnodePath> withCurator = ConcurrentHashMap.newKeySet();

    private boolean requested;
    private boolean over;
    private @Nullable Places places;

    /** The transient failure that caused the last retry, or null. */
    private @Nullable Throwable hindrance;

    /** A lease that was acquired before the subscriber requested it. */
    private @Nullable Lease ready;

    Acquisition(FluxkeeperClient client, LockSpec spec, CoreSubscriber<? super Lease> actual) {
        this.client = client;
        this.spec = spec;
        this.actual = actual;
    }

    void start() {
        Duration patience = spec.patience();
        if (patience != null && !patience.isZero()) {
            waiting.add(Mono.delay(patience).subscribe(late -> fail(notFree(patience))));
        }
        begin();
    }

    private synchronized TimeoutException notFree(Duration patience) {
        if (hindrance != null) {
            return new TimeoutException("the lock of " + spec + " could not be taken within " + patience.toMillis()
                    + " ms: " + hindrance.getMessage());
        }
        return new TimeoutException("the lock of " + spec + " is taken"
                + (patience.isZero() ? "" : ", and was not free within " + patience.toMillis() + " ms"));
    }

    private void begin() {
        Mono<Entrance> entering = client.sessionEvents()
                .ofType(SessionEvent.Opened.class)
                .next()
                .switchIfEmpty(Mono.fromRunnable(this::failAsAnyCall))
                .flatMap(opened -> {
                    FluxkeeperClient session = client.inSession(opened.session());
                    Tenure tenure = Tenure.of(session, opened.session(), spec.notice());
                    return Entrance.to(spec, session, Set.copyOf(withCurator))
                            .doOnNext(entrance -> enter(entrance, tenure));
                });
        follow(entering, () -> {});
    }

    /** Runs a cancellable step. Finished steps are removed, because they would pile up during an outage. */
    private void follow(Mono<?> step, Runnable done) {
        Disposable.Swap following = Disposables.swap();
        waiting.add(following);
        following.update(step.doFinally(end -> waiting.remove(following)).subscribe(null, this::failed, done));
    }

    /** The client has terminated; makes a dummy call to obtain the corresponding error. */
    private void failAsAnyCall() {
        client.exists("/").subscribe(there -> {}, this::fail);
    }

    /** Creates the lock nodes. Never cancelled, because that could leak znodes. */
    private void enter(Entrance entrance, Tenure tenure) {
        if (!isOver()) {
            entrance.enter().subscribe(taken -> entered(taken, tenure), this::failed);
        }
    }

    private void entered(Places taken, Tenure tenure) {
        boolean unwanted;
        synchronized (this) {
            unwanted = over;
            places = taken;
        }
        if (unwanted) {
            leave(taken);
        } else {
            List<Line> lines = taken.all().stream()
                    .map(place -> new Line(taken.session(), place))
                    .toList();
            follow(turn(lines, tenure), () -> granted(taken, lines, tenure));
        }
    }

    private Mono<Void> turn(List<Line> lines, Tenure tenure) {
        Duration patience = spec.patience();
        Mono<Void> busy = patience != null && patience.isZero() ? Mono.error(() -> notFree(patience)) : null;
        Mono<Void> turns = Flux.fromIterable(lines)
                .flatMap(line -> line.turn(busy), LockSpec.PLACES_MAX)
                .then();
        return Mono.firstWithSignal(
                        turns.retryWhen(Outlasting.of("the lock of " + spec))
                                .then(tenure.certain())
                                .thenReturn(true),
                        tenure.sessionOver().thenReturn(false))
                .flatMap(ours -> ours ? Mono.empty() : Mono.error(new SessionExpiredException(tenure.session())));
    }

    private void granted(Places taken, List<Line> lines, Tenure tenure) {
        taken.tellThoseBehind();
        Lease lease = new Lease(taken, lines, tenure, spec);
        synchronized (this) {
            if (over) {
                return; // end() has already deleted the lock nodes
            }
            if (!requested) {
                ready = lease;
                return;
            }
            over = true;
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
            if (over || lease == null) {
                return;
            }
            over = true;
        }
        emit(lease);
    }

    @Override
    public void cancel() {
        end();
    }

    /**
     * Starts over if the session or a lock node was lost, and retries transient failures after a delay. A try-lock
     * fails on transient failures instead.
     */
    private void failed(Throwable failure) {
        if (failure instanceof Line.BehindCuratorException behind) {
            withCurator.add(behind.path);
        }
        boolean lostItsPlace = failure instanceof Line.PlaceGoneException
                || failure instanceof Line.BehindCuratorException
                || failure instanceof SessionExpiredException;
        boolean onlyTries = spec.patience() != null && spec.patience().isZero();
        if (!lostItsPlace && (onlyTries || !Outlasting.passes(failure))) {
            fail(failure);
            return;
        }
        Places lost;
        synchronized (this) {
            if (over) {
                return;
            }
            lost = places;
            places = null;
            hindrance = lostItsPlace ? null : failure;
        }
        if (lost != null) {
            leave(lost);
        }
        if (lostItsPlace) {
            begin();
        } else {
            LOG.info("acquiring the lock of {} failed and will be retried: {}", spec, failure.toString());
            follow(Mono.delay(PAUSE), this::begin);
        }
    }

    private void fail(Throwable failure) {
        if (end()) {
            actual.onError(failure);
        }
    }

    /** @return false if it had ended before */
    private boolean end() {
        Places left;
        synchronized (this) {
            if (over) {
                return false;
            }
            over = true;
            left = places;
        }
        waiting.dispose();
        if (left != null) {
            leave(left);
        }
        return true;
    }

    private synchronized boolean isOver() {
        return over;
    }

    private static void leave(Places places) {
        places.leave().subscribe();
    }
}
