package io.fluxkeeper.spring.leader;

import io.fluxkeeper.client.recipe.leader.Term;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.client.support.FatalErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Tracks the work running in one term, and stops it when the term ends. */
final class LeaderTask {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTask.class);

    private final Term term;
    private final WorkScope scope;
    private final Sinks.Empty<Void> ended = Sinks.empty();

    /**
     * The threads that are running a blocking {@link LeaderOnly} method, with one entry per call. Guarded by this, so
     * that {@link #end} cannot interrupt a thread that has already returned from the method.
     */
    private final List<Thread> working = new ArrayList<>();

    /** The number of running {@link LeaderOnly} methods that return a {@code Mono}. Guarded by this. */
    private int monos;

    /** The threads that are starting a reactive {@link LeaderOnly} method, which has not signalled yet. One entry per subscription. */
    private final Map<Object, Thread> starting = new ConcurrentHashMap<>();

    private volatile boolean termEnded;

    LeaderTask(Term term, WorkScope scope) {
        this.term = term;
        this.scope = scope;
    }

    Term term() {
        return term;
    }

    /** See {@link WorkScope#hold}. */
    @Nullable Disposable hold() {
        return scope.hold();
    }

    boolean isOver() {
        return termEnded;
    }

    synchronized boolean isBlocking() {
        return !working.isEmpty();
    }

    boolean startsOnCurrentThread() {
        return starting.containsValue(Thread.currentThread());
    }

    synchronized boolean runsOnCurrentThread() {
        return working.contains(Thread.currentThread());
    }

    /**
     * Runs blocking work on this thread, which is interrupted if the term ends meanwhile. Leadership is released only
     * after the work has returned.
     */
    void run(MethodInvocation work) throws Throwable {
        Disposable hold = enter();
        if (hold == null) {
            return;
        }
        try {
            work.proceed();
        } finally {
            if (leave()) {
                Thread.interrupted(); // clear the interrupt, which was meant only for this work
                LOG.warn(
                        "{} was interrupted because this instance is no longer the leader",
                        ClassUtils.getQualifiedMethodName(work.getMethod()));
            }
            hold.dispose();
        }
    }

    private synchronized @Nullable Disposable enter() {
        Disposable hold = termEnded ? null : scope.hold();
        if (hold != null) {
            working.add(Thread.currentThread());
        }
        return hold;
    }

    /**
     * Records that a call on this thread has returned. Returns true if the caller must clear the interrupt flag: the
     * term has ended, and this was the thread's outermost {@link LeaderOnly} call.
     */
    private synchronized boolean leave() {
        working.remove(Thread.currentThread());
        notifyAll();
        return termEnded && !working.contains(Thread.currentThread());
    }

    /**
     * Waits until no blocking method and no {@code Mono} is running, each at most until its deadline, a
     * {@link System#nanoTime} value. Does not wait for a {@code Flux}, which may be endless.
     */
    synchronized void awaitIdle(long blockingDeadline, long monoDeadline) {
        try {
            while (true) {
                long now = System.nanoTime();
                long left =
                        Math.max(working.isEmpty() ? 0 : blockingDeadline - now, monos == 0 ? 0 : monoDeadline - now);
                if (left <= 0) {
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Cancels {@code work} if the term ends before it completes. The returned stream then fails with
     * {@link CancellationException}, so that the subscriber does not mistake partial output for complete output.
     */
    <T> Flux<T> guard(Flux<T> work) {
        Mono<Void> stop = ended.asMono()
                .then(Mono.error(() -> new CancellationException(
                        "@LeaderOnly method cancelled: this instance lost leadership (" + term.fence() + ")")));
        return FatalErrors.isolate(scope.include(trackStart(work), stop));
    }

    /** The start ends with the first signal at the latest, because the subscriber's code then runs on the same thread. */
    private <T> Flux<T> trackStart(Flux<T> work) {
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> subscriber) {
                Object start = new Object();
                starting.put(start, Thread.currentThread());
                try {
                    work.doOnEach(signal -> starting.remove(start)).hide().subscribe(subscriber);
                } finally {
                    starting.remove(start);
                }
            }
        };
    }

    /** As {@link #guard}, for work that is expected to finish, so that {@link #awaitIdle} waits for it. */
    <T> Mono<T> guardSingle(Flux<T> work) {
        return guard(work).singleOrEmpty().doFirst(() -> countMonos(1)).doFinally(end -> countMonos(-1));
    }

    private synchronized void countMonos(int change) {
        monos += change;
        notifyAll();
    }

    void end() {
        synchronized (this) {
            if (termEnded) {
                return;
            }
            termEnded = true;
            Set.copyOf(working).forEach(Thread::interrupt);
        }
        ended.tryEmitEmpty();
    }

    /** Completes when the term has ended and all work has returned. */
    Mono<Void> returned() {
        return scope.stopped();
    }
}
