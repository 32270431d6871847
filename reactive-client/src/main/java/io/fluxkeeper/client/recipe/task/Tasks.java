package io.fluxkeeper.client.recipe.task;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.partition.Share;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.PageState;
import io.fluxkeeper.client.recipe.support.Plan;
import io.fluxkeeper.client.recipe.support.RunLayout;
import io.fluxkeeper.client.recipe.work.RetryRules;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.client.support.SplitWrites;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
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

    private static final int DELETIONS_AT_ONCE = 500;
    private static final int DELETION_TRIES_MAX = 10;
    private static final Duration RETRY_MIN = Duration.ofMillis(50);
    private static final Duration RETRY_MAX = Duration.ofSeconds(2);

    private final RunLayout layout;
    private final Type inputs;
    private final Type results;
    private final int attempts;

    // Null unless set on this object.
    private final @Nullable Long retryDelayMillis;
    private final @Nullable Long timeLimitMillis;

    private Tasks(
            ZnodePath path,
            Type inputs,
            Type results,
            int attempts,
            @Nullable Long retryDelayMillis,
            @Nullable Long timeLimitMillis) {
        this.layout = new RunLayout(path);
        this.inputs = inputs;
        this.results = results;
        this.attempts = attempts;
        this.retryDelayMillis = retryDelayMillis;
        this.timeLimitMillis = timeLimitMillis;
    }

    /**
     * Returns a handle for the batch of tasks at the path. The batch need not have been submitted yet.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static <I, R> Tasks<I, R> of(String path, Class<I> input, Class<R> result) {
        return new Tasks<>(ZnodePath.of(path), input, result, ATTEMPTS, null, null);
    }

    /** As {@link #of(String, Class, Class)}, for types such as {@code Map<String, Long>}. */
    public static <I, R> Tasks<I, R> of(String path, TypeReference<I> input, TypeReference<R> result) {
        return new Tasks<>(ZnodePath.of(path), input.getType(), result.getType(), ATTEMPTS, null, null);
    }

    /**
     * Returns a copy of this object with a different maximum number of attempts per task. The limit applies to the
     * tasks that the copy submits. The default is 3.
     */
    public Tasks<I, R> attempts(int most) {
        if (most < 1) {
            throw new IllegalArgumentException("the number of attempts per task must be 1 or more, not " + most);
        }
        return new Tasks<>(layout.run(), inputs, results, most, retryDelayMillis, timeLimitMillis);
    }

    /**
     * Returns a copy with another delay after a task's first failure; a second by default. The delay doubles with each
     * failure, up to a minute. It applies to the tasks that the copy submits or executes.
     */
    public Tasks<I, R> retryDelay(Duration first) {
        return new Tasks<>(
                layout.run(),
                inputs,
                results,
                attempts,
                RetryRules.checkedDelay(first).toMillis(),
                timeLimitMillis);
    }

    /**
     * Returns a copy that cancels a task's work after this time, which counts as a failed attempt. The limit applies to the
     * tasks that the copy submits or executes. By default there is none.
     */
    public Tasks<I, R> timeLimit(Duration longest) {
        return new Tasks<>(
                layout.run(),
                inputs,
                results,
                attempts,
                retryDelayMillis,
                RetryRules.checkedTimeLimit(longest).toMillis());
    }

    private RetryRules rules(Plan plan) {
        Long delay = retryDelayMillis == null ? plan.retryDelayMillis() : retryDelayMillis;
        Long limit = timeLimitMillis == null ? plan.timeLimitMillis() : timeLimitMillis;
        return new RetryRules(
                plan.attempts(),
                delay == null ? RetryRules.USUAL_DELAY : Duration.ofMillis(delay),
                limit == null ? null : Duration.ofMillis(limit));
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
            Plan plan = new Plan(
                    tasks.size(),
                    Math.min(tasks.size(), PAGES_MAX),
                    attempts,
                    submission,
                    null,
                    retryDelayMillis,
                    timeLimitMillis);
            return names(client, layout.run().value())
                    .flatMap(existing -> prepare(client, existing))
                    .then(store(ClientInternals.forRecipe(client, layout.run()), plan, tasks));
        });
    }

    /** Fails if a run exists, and otherwise completes an interrupted deletion, whose results would count for the new run. */
    private Mono<?> prepare(FluxkeeperClient client, Set<String> existing) {
        if (existing.contains(RunLayout.PLAN)) {
            return client.multi()
                    .create(layout.plan(), null, CreateMode.PERSISTENT)
                    .delete(layout.plan(), Operation.ANY_VERSION)
                    .run();
        }
        boolean used = existing.stream()
                .anyMatch(name -> name.equals(RunLayout.OVER)
                        || name.equals(RunLayout.PAGES)
                        || name.startsWith(RunLayout.QUEUE));
        return used ? deleteRest(client) : Mono.empty();
    }

    private Mono<Void> store(FluxkeeperClient client, Plan plan, List<I> tasks) {
        TypedCodec<List<I>> codec = new TypedCodec<I>(client.codec(), inputs).list();
        Flux<Operation> pages = Flux.range(0, plan.pages())
                .map(page -> Batches.create(
                        layout.inputs(plan.id(), page),
                        codec.write(tasks.subList(plan.firstOf(page), plan.firstOf(page + 1)))));
        return Flux.just(layout.inputs(plan.id()), layout.states(), layout.results())
                .concatMap(path -> Directories.ensure(client, ZnodePath.of(path)))
                .thenMany(Batches.of(pages))
                .flatMap(batch -> SplitWrites.send(batch, client.raw()::multi), WRITES_AT_ONCE)
                .then(names(client, layout.states()))
                .flatMap(existing -> {
                    MultiBuilder multi =
                            client.multi().create(layout.plan(), Plan.JSON.write(plan), CreateMode.PERSISTENT);
                    byte[] initial = PageState.JSON.write(PageState.NEW);
                    // An interrupted submission of an older release may have created some states.
                    IntStream.range(0, plan.pages())
                            .filter(page -> !existing.contains(Integer.toString(page)))
                            .forEach(page -> multi.create(layout.state(page), initial, CreateMode.PERSISTENT));
                    return multi.run();
                })
                .then();
    }

    private static Mono<Set<String>> names(FluxkeeperClient client, String path) {
        return client.at(path)
                .childNames()
                .onErrorComplete(NoNodeException.class)
                .collect(Collectors.toSet());
    }

    private TypedCodec<R> resultCodec(FluxkeeperClient client) {
        return new TypedCodec<>(client.codec(), results);
    }

    /**
     * Executes tasks until the run finishes. If the run has not been submitted or was deleted, waits for a submission first.
     * Any number of workers may join at any time, and a free worker takes the next task. A task that fails, or whose result
     * is too large for a znode, is retried after a delay, preferably by another worker. After the last attempt, the failure
     * is recorded as the task's outcome.
     *
     * @param worker this worker's options: {@link Worker#concurrency(int)} is the number of tasks executed at a time, and
     *     {@link Worker#grace(Duration)} is the time that they have to finish when the worker drains
     * @param work emits the result, or nothing. Results must be small; store a large one elsewhere and return its location
     */
    public Mono<Void> work(
            FluxkeeperClient client, Worker worker, Function<? super Task<I>, ? extends Publisher<? extends R>> work) {
        return Mono.defer(() -> {
            if (client.sessionTimeout().isZero()) {
                return Mono.error(new IllegalArgumentException(
                        "a worker needs a session, but this client was built withoutSession()"));
            }
            TaskWorker<I, R> running =
                    new TaskWorker<>(worker, new TypedCodec<>(client.codec(), inputs), resultCodec(client), work);
            Flux<Boolean> ended = Run.follow(ClientInternals.forRecipe(client, layout.run()), layout)
                    .switchMap(found -> running.isDraining()
                            ? Mono.just(true)
                            : found.map(run ->
                                            running.work(run, rules(run.plan())).thenReturn(true))
                                    .orElseGet(Mono::empty));
            return Mono.firstWithSignal(
                    running.drained(), FatalErrors.isolate(ended).next().then());
        });
    }

    /** Streams the progress of this batch of tasks, from its submission until it finishes. A slow subscriber skips to the latest progress. */
    public Flux<Progress> progress(FluxkeeperClient client) {
        return whileSubmitted(client, Run::progress).distinctUntilChanged().takeUntil(Progress::isOver);
    }

    /** Streams the workers, each with the pages of the tasks that it is running. Pages are at most 200 roughly equal slices of the batch. */
    public Flux<List<Share>> shares(FluxkeeperClient client) {
        return whileSubmitted(client, Run::shares);
    }

    /**
     * Waits for this batch of tasks to finish and emits the results in input order, skipping tasks without a result. If
     * tasks have failed permanently, fails with {@link TaskFailedException} after the results of the others.
     */
    public Flux<R> results(FluxkeeperClient client) {
        return Flux.defer(() -> {
            List<TaskOutcome<R>> failed = new ArrayList<>();
            return outcomes(client)
                    .doOnNext(outcome -> {
                        if (outcome.failure() != null) {
                            failed.add(outcome);
                        }
                    })
                    .<R>mapNotNull(TaskOutcome::result)
                    .concatWith(Mono.defer(() -> failed.isEmpty()
                            ? Mono.empty()
                            : Mono.error(new TaskFailedException(
                                    failed.get(0).number(),
                                    failed.size() - 1,
                                    String.valueOf(failed.get(0).failure())))));
        });
    }

    /** Waits for this batch of tasks to finish, and emits each task's result or failure in input order. */
    public Flux<TaskOutcome<R>> outcomes(FluxkeeperClient client) {
        return whileSubmitted(
                        client, run -> run.progress().filter(Progress::isOver).map(over -> run))
                .next()
                .switchIfEmpty(Mono.error(ClientClosedException::new))
                .flatMapMany(run -> run.outcomes(resultCodec(client), true));
    }

    /** Like {@link #outcomes}, but does not wait, and leaves out the unfinished tasks. Fails with {@link NoNodeException} if there is no run. */
    public Flux<TaskOutcome<R>> outcomesSoFar(FluxkeeperClient client) {
        return current(client).flatMapMany(run -> run.outcomes(resultCodec(client), false));
    }

    /**
     * Gives the permanently failed tasks a fresh set of attempts, and emits their number. Workers end with the run, so
     * call {@link #work} again if it was over. Fails with {@link NoNodeException} if there is no run.
     */
    public Mono<Long> retryFailed(FluxkeeperClient client) {
        return current(client).flatMap(run -> new RunSummary(run).reopen());
    }

    private Mono<Run> current(FluxkeeperClient client) {
        return client.raw()
                .get(layout.plan())
                .flatMap(plan -> client.at(layout.over())
                        .exists()
                        .mapNotNull(over -> Run.of(
                                ClientInternals.forRecipe(client, layout.run()),
                                layout,
                                plan.data(),
                                plan.stat(),
                                over)));
    }

    /** Subscribes to {@code then} while the run exists, and anew whenever the run changes its phase. */
    private <T> Flux<T> whileSubmitted(FluxkeeperClient client, Function<Run, Publisher<T>> then) {
        return Run.follow(client, layout).switchMap(run -> run.map(then).orElseGet(Flux::empty));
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
