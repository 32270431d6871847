package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.support.OverrunDetector;
import io.fluxkeeper.client.recipe.support.RunLayout;
import io.fluxkeeper.client.recipe.work.ConsumerSpec;
import io.fluxkeeper.client.recipe.work.FailingJobs;
import io.fluxkeeper.client.recipe.work.QueueConsumer;
import io.fluxkeeper.client.recipe.work.RetryRules;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.protocol.Operation;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** One subscription to {@link Tasks#work}. */
final class TaskWorker<I, R> {

    private final Worker worker;
    private final TypedCodec<I> inputs;
    private final TypedCodec<R> results;
    private final Function<? super Task<I>, ? extends Publisher<? extends R>> work;

    private final BusySlots slots;
    private final FailingJobs failing = new FailingJobs();

    /** Positive while this worker takes tasks. */
    private final AtomicInteger consuming = new AtomicInteger();

    private final Sinks.Empty<Void> drain = Sinks.empty();

    private volatile boolean draining;

    TaskWorker(
            Worker worker,
            TypedCodec<I> inputs,
            TypedCodec<R> results,
            Function<? super Task<I>, ? extends Publisher<? extends R>> work) {
        this.worker = worker;
        this.inputs = inputs;
        this.results = results;
        this.work = work;
        this.slots = new BusySlots(ConsumerSpec.concurrencyOf(worker));
    }

    /** Completes when the run is over, or this worker has drained. */
    Mono<Void> work(Run run, RetryRules rules) {
        if (run.plan().queue() == null) {
            return new RunLoader(run).createQueue();
        }
        Mono<Boolean> ended = Mono.defer(() -> draining ? Mono.just(true) : new RunSummary(run).close());
        return run.over()
                ? Mono.empty()
                : Mono.defer(() -> consume(run, rules))
                        .then(ended)
                        .repeat()
                        .takeUntil(over -> over)
                        .then();
    }

    /** Drains this worker when its signal arrives. Completes only if the worker is waiting; otherwise {@link #work} does. */
    Mono<Void> drained() {
        return Mono.from(worker.drain()).then(Mono.defer(() -> {
            draining = true;
            drain.tryEmitEmpty();
            return consuming.get() > 0 ? Mono.never() : Mono.empty();
        }));
    }

    boolean isDraining() {
        return draining;
    }

    private Mono<Void> consume(Run run, RetryRules rules) {
        QueueConsumer consumer = new QueueConsumer(
                run.client(), ConsumerSpec.ofRun(run.layout().run(), run.queue(), worker), rules, failing);
        consumer.drainWhen(drain.asMono());
        return whileConsuming(
                run,
                consumer.<Void>run(claim -> claim.name().equals(RunLayout.LOADER)
                        ? new RunLoader(run).load(claim, new InputPages<>(run, inputs))
                        : consumer.attempt(
                                claim,
                                input -> execute(
                                                run,
                                                RunLayout.taskOf(claim.name()),
                                                input,
                                                claim.failures(),
                                                claim.fence())
                                        .doOnNext(claim::record)
                                        .then(),
                                logged -> {})));
    }

    private Mono<Void> whileConsuming(Run run, Flux<?> tasks) {
        Mono<Void> monitor = ConsumerSpec.hasLimit(worker) ? Mono.empty() : slots.monitor(run);
        Mono<Void> monitored = Mono.using(monitor::subscribe, monitoring -> tasks.then(), Disposable::dispose);
        return Mono.using(consuming::incrementAndGet, count -> monitored, count -> consuming.decrementAndGet());
    }

    /** Makes one attempt, and emits the write that records its result. */
    @SuppressWarnings("NullAway") // the input is null only if null was submitted
    private Mono<Operation> execute(Run run, int task, byte @Nullable [] data, int failures, Fence fence) {
        return new InputPages<>(run, inputs)
                .decode(task, data)
                .flatMap(input -> Mono.<R>from(
                        OverrunDetector.nonNull(work.apply(new Task<>(task, input.orElse(null), failures, fence)))))
                .as(slots::track)
                .singleOptional()
                .map(result -> Batches.create(run.layout().result(task), results.write(result.orElse(null))));
    }
}
