package io.fluxkeeper.client.recipe.task;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.partition.Holding;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Share;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.RandomSource;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A batch of tasks (a run) distributed over workers. Each task has an input, and exactly one result is recorded for it.
 * Inputs and results use the client's codec. A run is identified by its path and persists until it is deleted,
 * independently of the client that submitted it.
 *
 * <pre>{@code
 * Tasks<String, Integer> pages = Tasks.of("/runs/pages", String.class, Integer.class);
 * pages.submit(client, urls)                                             // once
 * pages.work(client, Worker.named("host-7"), task -> size(task.input())) // in each worker
 * pages.results(client).reduce(Integer::sum)                             // when all are done
 * }</pre>
 */
public final class Tasks<I, R> {
    private static final int TASKS_MAX = 100_000;
    private static final int PAGES_MAX = 200;
    private static final int ATTEMPTS = 3;
    private static final int WRITES_AT_ONCE = 16;
    private static final int READS_AT_ONCE = 16;
    private static final int DELETIONS_AT_ONCE = 500;
    private static final int DELETION_TRIES_MAX = 10;
    private static final Duration RETRY_MIN = Duration.ofMillis(50);
    private static final Duration RETRY_MAX = Duration.ofSeconds(2);
    private static final Json<Plan> PLANS = Json.of(Plan.class);

    private final RunLayout layout;
    private final Type inputs;
    private final Type results;
    private final int attempts;

    private Tasks(ZnodePath path, Type inputs, Type results, int attempts) {
        this.layout = new RunLayout(path);
        this.inputs = inputs;
        this.results = results;
        this.attempts = attempts;
    }

    /**
     * Returns a handle for the batch of tasks at the path. The batch need not have been submitted yet.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static <I, R> Tasks<I, R> of(String path, Class<I> input, Class<R> result) {
        return new Tasks<>(ZnodePath.of(path), input, result, ATTEMPTS);
    }

    /** As {@link #of(String, Class, Class)}, for types such as {@code Map<String, Long>}. */
    public static <I, R> Tasks<I, R> of(String path, TypeReference<I> input, TypeReference<R> result) {
        return new Tasks<>(ZnodePath.of(path), input.getType(), result.getType(), ATTEMPTS);
    }

    /**
     * Returns a copy of this object with a different maximum number of attempts per task. The limit applies to the
     * tasks that the copy submits. The default is 3.
     */
    public Tasks<I, R> attempts(int most) {
        if (most < 1) {
            throw new IllegalArgumentException("the number of attempts per task must be 1 or more, not " + most);
        }
        return new Tasks<>(layout.run(), inputs, results, most);
    }

    /**
     * Submits the tasks atomically. Fails with {@link NodeExistsException} if this batch was already submitted.
     *
     * @param tasks 1 to 100,000 inputs
     */
    public Mono<Void> submit(FluxkeeperClient client, List<I> tasks) {
        return Mono.defer(() -> {
            if (tasks.isEmpty() || tasks.size() > TASKS_MAX) {
                return Mono.error(new IllegalArgumentException(
                        "a batch of tasks must have 1.." + TASKS_MAX + " tasks, not " + tasks.size()));
            }
            String submission = Long.toHexString(RandomSource.current().nextLong());
            Plan plan = new Plan(tasks.size(), Math.min(tasks.size(), PAGES_MAX), attempts, submission);
            return Flux.just(layout.inputs(submission), layout.states(), layout.results())
                    .concatMap(path -> Directories.ensure(client, ZnodePath.of(path)))
                    .thenMany(Flux.range(0, plan.pages()))
                    .flatMap(page -> submitPage(client, plan, page, tasks), WRITES_AT_ONCE)
                    .then(client.raw().create(layout.plan(), PLANS.write(plan)))
                    .then();
        });
    }

    private TypedCodec<List<I>> inputCodec(FluxkeeperClient client) {
        return new TypedCodec<I>(client.codec(), inputs).list();
    }

    private TypedCodec<R> resultCodec(FluxkeeperClient client) {
        return new TypedCodec<>(client.codec(), results);
    }

    private Mono<Void> submitPage(FluxkeeperClient client, Plan plan, int page, List<I> tasks) {
        byte[] data = inputCodec(client).write(tasks.subList(plan.firstOf(page), plan.firstOf(page + 1)));
        return client.raw()
                .create(layout.inputs(plan.submission(), page), data)
                .then(client.raw().create(layout.state(page), TaskPageRunner.STATES.write(PageState.NEW)))
                .then()
                .onErrorComplete(NodeExistsException.class); // another submission created the same initial state
    }

    /**
     * Executes tasks until the run finishes. If the run has not been submitted or was deleted, waits for a submission
     * first. Any number of workers may join at any time. A task that fails, or whose result is too large for a znode,
     * is retried, possibly by another worker. After the last attempt, the failure is recorded as the task's outcome.
     *
     * @param worker this worker's options: {@link Worker#grace} is the time a reassigned task has to finish, and
     *     {@link Worker#concurrency} is the number of tasks executed at a time
     * @param work emits the result, or nothing. Results must be small; store a large one elsewhere and return its
     *     location
     */
    public Mono<Void> work(
            FluxkeeperClient client, Worker worker, Function<? super Task<I>, ? extends Publisher<? extends R>> work) {
        return whileSubmitted(
                        client,
                        plan -> Partitions.of(layout.workers(), plan.pages())
                                .work(client, worker, holding -> page(client, plan, work, holding))
                                .takeUntilOther(isOver(client, plan))
                                .then(Mono.just(plan)))
                .next()
                .then();
    }

    private Mono<Void> page(
            FluxkeeperClient client,
            Plan plan,
            Function<? super Task<I>, ? extends Publisher<? extends R>> work,
            Holding holding) {
        return Mono.defer(() -> TaskPageRunner.run(
                        client, layout, plan, inputCodec(client), resultCodec(client), work, holding))
                // Each retry reads the state of this page of tasks again.
                .retryWhen(RetryPolicy.of("page " + holding.partition() + " of " + layout.run()))
                .onErrorComplete(LeaseLostException.class); // another worker takes over
    }

    /**
     * Streams the progress of this batch of tasks, from its submission until it finishes. A slow subscriber skips to
     * the latest progress.
     */
    public Flux<Progress> progress(FluxkeeperClient client) {
        return whileSubmitted(client, plan -> progress(client, plan)).takeUntil(Progress::isOver);
    }

    private Mono<Progress> isOver(FluxkeeperClient client, Plan plan) {
        return progress(client, plan).filter(Progress::isOver).next();
    }

    private Flux<Progress> progress(FluxkeeperClient client, Plan plan) {
        return states(client)
                .map(states -> new Progress(
                        plan.tasks(),
                        states.stream().mapToInt(state -> state.done().size()).sum(),
                        states.stream().mapToInt(state -> state.failed().size()).sum()))
                .distinctUntilChanged();
    }

    private Flux<List<PageState>> states(FluxkeeperClient client) {
        return Children.of(client, ZnodePath.of(layout.states()))
                .map(pages -> pages.stream()
                        .map(page -> TaskPageRunner.STATES.read(page.data()))
                        .filter(Objects::nonNull)
                        .toList());
    }

    /**
     * Streams which worker is assigned which tasks. Tasks are assigned in pages, which are roughly equal slices of the
     * batch.
     */
    public Flux<List<Share>> shares(FluxkeeperClient client) {
        return whileSubmitted(
                client, plan -> Partitions.of(layout.workers(), plan.pages()).shares(client));
    }

    /**
     * Waits for this batch of tasks to finish and emits the results in input order, skipping tasks without a result.
     * Fails with {@link TaskFailedException} if a task failed permanently.
     */
    public Flux<R> results(FluxkeeperClient client) {
        return whileSubmitted(client, plan -> isOver(client, plan).thenReturn(plan))
                .next()
                .flatMapMany(plan -> states(client)
                        .next()
                        .flatMapMany(states -> failureOf(states)
                                .switchIfEmpty(Flux.range(0, plan.tasks())
                                        .flatMapSequential(
                                                task -> client.raw()
                                                        .get(layout.result(task))
                                                        .mapNotNull(read -> resultCodec(client)
                                                                .read(read.data())),
                                                READS_AT_ONCE))));
    }

    private Flux<R> failureOf(List<PageState> states) {
        TreeMap<Integer, String> failed = new TreeMap<>();
        states.forEach(state -> failed.putAll(state.failed()));
        Map.Entry<Integer, String> first = failed.firstEntry();
        return first == null
                ? Flux.empty()
                : Flux.error(new TaskFailedException(first.getKey(), failed.size() - 1, first.getValue()));
    }

    /**
     * Waits until this batch of tasks is submitted, then calls {@code then} with the batch's plan and subscribes to the
     * result. If the batch is deleted, cancels that subscription and waits for the next submission.
     */
    private <T> Flux<T> whileSubmitted(FluxkeeperClient client, Function<Plan, Publisher<T>> then) {
        return Children.of(client, layout.run())
                .map(children -> children.stream()
                        .filter(child -> child.name().equals(RunLayout.PLAN) && child.data() != null)
                        .findFirst()
                        .map(child -> PLANS.read(child.data())))
                .distinctUntilChanged()
                .switchMap(plan -> plan.map(then).orElseGet(Flux::never));
    }

    /**
     * Deletes this batch of tasks and all its znodes. Workers that are still running wait for the next batch at this
     * path.
     */
    public Mono<Void> delete(FluxkeeperClient client) {
        return client.raw()
                .delete(layout.plan())
                .then()
                .onErrorComplete(NoNodeException.class)
                .then(Mono.defer(() -> deleteRest(client)))
                .retryWhen(RandomSource.backoff(DELETION_TRIES_MAX, RETRY_MIN)
                        .maxBackoff(RETRY_MAX)
                        .filter(failure -> failure instanceof NoNodeException || failure instanceof NotEmptyException)
                        .onRetryExhaustedThrow((spec, last) -> last.failure()));
    }

    /**
     * Deletes the remaining znodes of this batch of tasks. Fails if another deletion or a departing worker changes them
     * concurrently; the caller then retries.
     */
    private Mono<Void> deleteRest(FluxkeeperClient client) {
        return client.observe(ObserveSpec.subtree(layout.run().value()))
                .takeUntil(TreeEvent.Exact.class::isInstance)
                .ofType(TreeEvent.Present.class)
                .map(TreeEvent.Present::path)
                .collectSortedList((one, other) -> other.compareTo(one)) // children before parents
                .flatMapIterable(paths -> paths)
                .buffer(DELETIONS_AT_ONCE)
                .concatMap(paths -> {
                    MultiBuilder multi = client.multi();
                    paths.forEach(path -> multi.delete(path.value(), -1));
                    return multi.run();
                })
                .then();
    }
}
