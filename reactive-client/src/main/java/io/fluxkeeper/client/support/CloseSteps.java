package io.fluxkeeper.client.support;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The concurrent steps of one stage of a {@link Shutdown}. Each runs at most once, and cannot be cancelled. Thread-safe. */
final class CloseSteps {
    private static final Logger LOG = LoggerFactory.getLogger(CloseSteps.class);

    /** The registered steps. The set is insertion-ordered, so that a simulation runs them in a repeatable order. */
    private final Set<Step> steps = new LinkedHashSet<>();

    private int added;
    private boolean started;

    private static final class Step {
        private final int number;
        private Mono<Void> action;
        private boolean cached;

        Step(int number, Mono<Void> action) {
            this.number = number;
            this.action = action;
        }

        /** Every lock adds steps, and an identity hash would cost each of them a call into the JVM. */
        @Override
        public int hashCode() {
            return number;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other;
        }

        /** Most steps never run, so the operators are added only here. */
        synchronized Mono<Void> once() {
            if (!cached) {
                cached = true;
                action = action.doOnError(failure -> LOG.warn("a cleanup step failed during client shutdown", failure))
                        .onErrorComplete()
                        .cache();
            }
            return action;
        }
    }

    /** Registers a step until the result is disposed. After {@link #start}, runs the step at once instead. */
    Disposable add(Mono<Void> action) {
        Step step;
        synchronized (this) {
            step = new Step(added++, action);
            if (!started) {
                steps.add(step);
                return () -> remove(step);
            }
        }
        return step.once().subscribe();
    }

    private synchronized void remove(Step step) {
        steps.remove(step);
    }

    /** Like {@link #runRegistered}, and also runs each step that is added later. */
    Mono<Void> start() {
        synchronized (this) {
            started = true;
        }
        return runRegistered();
    }

    /** Runs the steps that are registered now. The result completes when they have ended. */
    Mono<Void> runRegistered() {
        List<Step> all;
        synchronized (this) {
            all = List.copyOf(steps);
        }
        Sinks.Empty<Void> ended = Sinks.empty();
        Mono.when(all.stream().map(Step::once).toList()).subscribe(null, null, ended::tryEmitEmpty);
        return ended.asMono();
    }
}
