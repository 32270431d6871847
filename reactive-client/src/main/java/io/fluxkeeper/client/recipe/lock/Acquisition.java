package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.Handover;
import io.fluxkeeper.client.support.RunningWork;
import io.fluxkeeper.client.support.Shutdown;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;

/**
 * One call to acquire a lock. It makes a new {@link LockAttempt} after a session expiry or the loss of a lock node, and
 * after a delay following a transient failure. The fields are guarded by this object's monitor, and no signal is emitted
 * while the monitor is held. The thread that ends the acquisition either emits the lease or releases the attempt.
 */
final class Acquisition implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(Acquisition.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final FluxkeeperClient client;
    private final LockSpec spec;
    private final CoreSubscriber<? super Lease> actual;
    private final @Nullable RunningWork work = RunningWork.current();
    private final Disposable.Swap timeout = Disposables.swap();

    /** The waits for a session, a valid lease or the end of a pause. */
    private final Disposable.Composite waiting = Disposables.composite();

    private boolean requested;
    private boolean ended;

    /** The attempt that has not been granted yet, or null. */
    private @Nullable Contention current;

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
        HeldLocks held = HeldLocks.of(actual.currentContext(), spec);
        if (held != null && reenter(held)) {
            return;
        }
        Disposable deadlock = HeldLocks.watchForDeadlock(client, spec, this::fail);
        if (deadlock != null) {
            waiting.add(deadlock);
        }
        // The lock must not be granted while the application closes what the work needs. The session's end fails
        // waiters too.
        Shutdown shutdown = ClientInternals.shutdown(client);
        waiting.add(shutdown.onStop(Mono.fromRunnable(() -> {
            if (!shutdown.isClosing()) {
                fail(Shutdown.stopped());
            }
        })));
        Duration longest = spec.timeout();
        if (longest != null) {
            // A try-lock waits for no other contender, but it must not wait for the service indefinitely either.
            Duration limit = longest.isZero() ? client.sessionTimeout() : longest;
            timeout.update(Mono.delay(limit).subscribe(late -> fail(timeoutError(limit))));
        }
        begin();
    }

    /** Returns whether the locks that the caller's work holds have decided this acquisition. */
    private boolean reenter(HeldLocks held) {
        Grant grant = held.covering(client, spec);
        if (grant != null) {
            Lease lease = grant.newLease();
            if (lease == null) {
                fail(new LeaseLostException(grant.description, null));
            } else {
                offer(lease);
            }
            return true;
        }
        String conflict = held.conflict(client, spec);
        if (conflict != null) {
            fail(spec.timeout() == null ? new LockReentryException(conflict) : new LockBusyException(conflict));
        }
        return conflict != null;
    }

    private synchronized TimeoutException timeoutError(Duration waited) {
        if (lastTransientFailure != null || client.leaseLeft().isZero() || spec.isTryLock() && !waited.isZero()) {
            String reason =
                    lastTransientFailure == null ? "the service has not responded" : lastTransientFailure.getMessage();
            return new TimeoutException(
                    "the lock on " + spec + " could not be acquired within " + waited.toMillis() + " ms: " + reason);
        }
        return new LockBusyException("the lock on " + spec + " is already held"
                + (waited.isZero() ? "" : " and was not released within " + waited.toMillis() + " ms"));
    }

    private void begin() {
        SessionId session = ClientInternals.recipeHost(client).liveSession();
        if (session != null) {
            contend(session);
            return;
        }
        await(
                client.sessionEvents()
                        .ofType(SessionEvent.Opened.class)
                        .next()
                        .switchIfEmpty(ClientInternals.recipeHost(client).termination()),
                opened -> contend(opened.session()),
                this::fail);
    }

    /** Runs a wait that is cancelled when the acquisition ends. */
    private <T> void await(Mono<T> wait, Consumer<T> then, Consumer<Throwable> failed) {
        Disposable.Swap following = Disposables.swap();
        waiting.add(following);
        following.update(wait.doFinally(end -> waiting.remove(following))
                .subscribe(then, failed, null, actual.currentContext()));
    }

    private void contend(SessionId session) {
        Contention next;
        try {
            next = new Contention(LeaseTimer.of(client.inSession(session), session, spec.notice()));
        } catch (IllegalArgumentException noticeTooLong) {
            fail(noticeTooLong);
            return;
        }
        synchronized (this) {
            if (ended) {
                return;
            }
            current = next;
        }
        next.attempt.start(actual.currentContext());
    }

    /** Follows one attempt, and goes on reporting its loss after it was granted. */
    private final class Contention implements LockAttempt.Listener {
        private final LeaseTimer timer;
        private final LockAttempt attempt;
        private @Nullable Grant grant;

        Contention(LeaseTimer timer) {
            this.timer = timer;
            this.attempt = new LockAttempt(spec, timer, this);
        }

        @Override
        public void onWaiting(@Nullable Throwable cause) {
            synchronized (Acquisition.this) {
                lastTransientFailure = cause;
            }
            if (cause == null && isGranted()) {
                onLost(null); // only a restored backup can put a holder back in line
            } else if (spec.isTryLock()) {
                fail(timeoutError(Duration.ZERO));
            }
        }

        private boolean isGranted() {
            synchronized (Acquisition.this) {
                return grant != null;
            }
        }

        @Override
        public void onGranted(Zxid token, List<ZnodePath> nodes) {
            boolean valid = !timer.left().isZero();
            Lease lease = null;
            synchronized (Acquisition.this) {
                if (current != this) {
                    return; // also when a resumed stream repeats the grant
                }
                if (valid) {
                    current = null;
                    grant = new Grant(spec, timer, attempt, token, nodes);
                    lease = grant.newLease();
                }
            }
            if (lease != null) {
                offer(lease);
            } else {
                await(timer.requireValid().thenReturn(true), renewed -> onGranted(token, nodes), this::onLost);
            }
        }

        @Override
        public void onLost(@Nullable Throwable failure) {
            Grant held;
            boolean waited;
            synchronized (Acquisition.this) {
                held = grant;
                waited = current == this;
                current = waited ? null : current;
            }
            if (held != null) {
                held.lose();
            } else if (waited) {
                OwnZnodes.inBackground(attempt.release());
                retry(failure);
            }
        }
    }

    private void retry(@Nullable Throwable failure) {
        if (failure == null || failure instanceof SessionExpiredException) {
            begin();
        } else if (spec.isTryLock() || !Retries.isTransient(failure)) {
            fail(failure);
        } else {
            synchronized (this) {
                lastTransientFailure = failure;
            }
            LOG.info("acquiring the lock on {} failed and will be retried: {}", spec, failure.toString());
            await(Mono.delay(PAUSE), paused -> begin(), this::fail);
        }
    }

    private void offer(Lease lease) {
        boolean unwanted;
        synchronized (this) {
            unwanted = ended;
            ready = unwanted ? null : lease;
        }
        if (unwanted) {
            OwnZnodes.inBackground(lease.release());
        } else {
            emitIfRequested();
        }
    }

    private void emitIfRequested() {
        Lease lease;
        synchronized (this) {
            lease = ready;
            if (ended || !requested || lease == null) {
                return;
            }
            ended = true;
        }
        try {
            RunningWork.run(work, () -> {
                Handover.emit(lease, () -> actual.onNext(lease), () -> OwnZnodes.inBackground(lease.release()));
                actual.onComplete();
            });
        } catch (Error fatal) {
            OwnZnodes.inBackground(lease.release());
            FatalErrors.report(actual, fatal);
            throw fatal;
        } finally {
            timeout.dispose();
            waiting.dispose();
        }
    }

    @Override
    public void request(long n) {
        synchronized (this) {
            requested |= Operators.validate(n);
        }
        emitIfRequested();
    }

    @Override
    public void cancel() {
        end();
    }

    private void fail(Throwable failure) {
        if (end()) {
            actual.onError(failure);
        }
    }

    /** Ends the acquisition and releases what it has. Returns false if the acquisition had already ended. */
    private boolean end() {
        Contention left;
        Lease unwanted;
        synchronized (this) {
            if (ended) {
                return false;
            }
            ended = true;
            left = current;
            unwanted = ready;
            current = null;
        }
        timeout.dispose();
        waiting.dispose();
        if (left != null) {
            OwnZnodes.inBackground(left.attempt.release());
        }
        if (unwanted != null) {
            OwnZnodes.inBackground(unwanted.release());
        }
        return true;
    }
}
