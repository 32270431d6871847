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

/** The work of one term, which ends with it. */
final class Reign {
    private static final Logger LOG = LoggerFactory.getLogger(Reign.class);

    private final Term term;
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final Sinks.Empty<Void> returned = Sinks.empty();

    /** An entry per call. Guarded by this, so that no thread is interrupted after it has gone on to other work. */
    private final List<Thread> working = new ArrayList<>();

    private volatile boolean over;

    Reign(Term term) {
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
                        "{} was interrupted, as this instance no longer leads",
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
            Thread.interrupted(); // it was meant for this work alone
            reportIfIdle();
        }
    }

    /** The same work, cancelled if the term ends meanwhile. It then fails, so that nobody takes half of it for the whole. */
    <T> Flux<T> guard(Flux<T> work) {
        AtomicBoolean done = new AtomicBoolean();
        return work.doOnComplete(() -> done.set(true))
                .takeUntilOther(ended.asMono())
                .concatWith(Mono.defer(() -> done.get()
                        ? Mono.empty()
                        : Mono.error(new CancellationException("this instance no longer has " + term.fence()))));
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
