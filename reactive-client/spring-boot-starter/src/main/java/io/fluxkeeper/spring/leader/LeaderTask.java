package io.fluxkeeper.spring.leader;

import io.fluxkeeper.client.recipe.leader.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInvocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Tracks the work running in one term, and stops it when the term ends. */
final class LeaderTask {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTask.class);

    private final Term term;
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final Sinks.Empty<Void> returned = Sinks.empty();

    /**
     * The threads that are running a blocking {@link LeaderOnly} method, with one entry per call. Guarded by this, so
     * that {@link #end} cannot interrupt a thread that has already returned from the method.
     */
    private final List<Thread> working = new ArrayList<>();

    private volatile boolean over;

    LeaderTask(Term term) {
        this.term = term;
    }

    Term term() {
        return term;
    }

    boolean isOver() {
        return over;
    }

    /** Runs blocking work on this thread, which is interrupted if the term ends meanwhile. */
    void run(MethodInvocation work) throws Throwable {
        if (!enter()) {
            return;
        }
        try {
            work.proceed();
        } finally {
            if (over) {
                LOG.warn(
                        "{} was interrupted because this instance is no longer the leader",
                        ClassUtils.getQualifiedMethodName(work.getMethod()));
            }
            leave();
        }
    }

    private synchronized boolean enter() {
        return !over && working.add(Thread.currentThread());
    }

    private synchronized void leave() {
        working.remove(Thread.currentThread());
        if (over && !working.contains(Thread.currentThread())) {
            Thread.interrupted(); // clear the interrupt, which was meant only for this work
            reportIfIdle();
        }
    }

    /**
     * Cancels {@code work} if the term ends before it completes. The returned stream then fails with
     * {@link CancellationException}, so that the subscriber does not mistake partial output for complete output.
     */
    <T> Flux<T> guard(Flux<T> work) {
        AtomicBoolean done = new AtomicBoolean();
        return work.doOnComplete(() -> done.set(true))
                .takeUntilOther(ended.asMono())
                .concatWith(Mono.defer(() -> done.get()
                        ? Mono.empty()
                        : Mono.error(new CancellationException(
                                "@LeaderOnly method cancelled: this instance lost leadership (" + term.fence()
                                        + ")"))));
    }

    void end() {
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;
            working.forEach(Thread::interrupt);
            reportIfIdle();
        }
        ended.tryEmitEmpty();
    }

    private void reportIfIdle() {
        if (working.isEmpty()) {
            returned.tryEmitEmpty();
        }
    }

    /** Completes when the term has ended and all blocking work has returned. */
    Mono<Void> returned() {
        return returned.asMono();
    }
}
