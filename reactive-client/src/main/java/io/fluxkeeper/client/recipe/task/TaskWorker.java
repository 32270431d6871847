package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.support.OverrunDetector;
import io.fluxkeeper.client.recipe.support.RunLayout;
import io.fluxkeeper.client.recipe.work.Claim;
import io.fluxkeeper.client.recipe.work.ConsumerSpec;
import io.fluxkeeper.client.recipe.work.QueueConsumer;
import io.fluxkeeper.client.recipe.work.RetryRules;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/** One subscription to {@link Tasks#work}. */
final class TaskWorker<I, R> {
    /** The default number of tasks at a time, per unit of the worker's weight. */
    private static final int CONCURRENCY = 8;

    private final Worker worker;
    private final TypedCodec<I> inputs;
    private final TypedCodec<R> results;
    private final Function<? super Task<I>, ? extends Publisher<? extends R>> work;

    /** The consumer, while this worker takes tasks. */
    private final AtomicReference<@Nullable QueueConsumer> consuming = new AtomicReference<>();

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
            QueueConsumer consumer = consuming.get();
            if (consumer == null) {
                return Mono.empty();
            }
            consumer.stop();
            return Mono.delay(worker.grace())
                    .doOnNext(late -> consumer.cancelWork())
                    .then(Mono.never());
        }));
    }

    boolean isDraining() {
        return draining;
    }

    private Mono<Void> consume(Run run, RetryRules rules) {
        int concurrency =
                worker.concurrency() == Integer.MAX_VALUE ? CONCURRENCY * worker.weight() : worker.concurrency();
        QueueConsumer consumer =
                new QueueConsumer(run.client(), new ConsumerSpec(run.queue(), worker.name(), concurrency, true), rules);
        return Mono.using(
                () -> {
                    consuming.set(consumer);
                    return consumer;
                },
                same -> consumer.<Void>run(claim -> claim.name().equals(RunLayout.LOADER)
                                ? new RunLoader(run).load(claim, inputs)
                                : consumer.attempt(claim, input -> execute(run, claim, input), logged -> {}))
                        .then(),
                same -> consuming.compareAndSet(consumer, null));
    }

    @SuppressWarnings("NullAway") // the input is null only if null was submitted
    private Mono<Void> execute(Run run, Claim claim, byte @Nullable [] input) {
        Task<I> task = new Task<>(RunLayout.taskOf(claim.name()), inputs.read(input), claim.failures(), claim.fence());
        return Mono.<R>from(OverrunDetector.nonNull(work.apply(task)))
                .singleOptional()
                .map(result -> results.write(result.orElse(null)))
                .doOnNext(result -> claim.onCommit(
                        multi -> multi.create(run.layout().result(task.number()), result, CreateMode.PERSISTENT)))
                .then();
    }
}
