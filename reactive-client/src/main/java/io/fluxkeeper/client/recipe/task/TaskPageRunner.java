package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.recipe.partition.Holding;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Json;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/**
 * Runs the tasks of one page (a slice of a batch of {@link Tasks}) sequentially on this worker. One fenced transaction
 * stores a task's result, updates the page state and marks the next task as started. The transaction is conditional on
 * the page state's version, so each result is recorded exactly once.
 */
final class TaskPageRunner<I, R> {
    /**
     * The maximum number of times that a task may be started without finishing. A task that reaches this limit probably
     * crashes its workers, so it is marked as permanently failed.
     */
    private static final int STARTS_MAX = 20;

    static final Json<PageState> STATES = Json.of(PageState.class);

    private final RunLayout layout;
    private final Plan plan;
    private final TypedCodec<R> results;
    private final Function<? super Task<I>, ? extends Publisher<? extends R>> work;
    private final Holding holding;
    private final List<I> inputs;

    private PageState state;
    private int version;

    /** The task in progress, or null. */
    private @Nullable Integer current;

    private volatile boolean leaving;

    private TaskPageRunner(
            RunLayout layout,
            Plan plan,
            TypedCodec<R> results,
            Function<? super Task<I>, ? extends Publisher<? extends R>> work,
            Holding holding,
            List<I> inputs,
            ServerReply.Data stored) {
        this.layout = layout;
        this.plan = plan;
        this.results = results;
        this.work = work;
        this.holding = holding;
        this.inputs = inputs;
        PageState storedState = STATES.read(stored.data());
        this.state = storedState == null ? PageState.NEW : storedState;
        this.version = stored.stat().version();
    }

    /**
     * Runs the tasks of the page and completes when all are done. If the page is being reassigned to another worker,
     * completes after the current task instead.
     */
    static <I, R> Mono<Void> run(
            FluxkeeperClient client,
            RunLayout layout,
            Plan plan,
            TypedCodec<List<I>> inputs,
            TypedCodec<R> results,
            Function<? super Task<I>, ? extends Publisher<? extends R>> work,
            Holding holding) {
        int page = holding.partition();
        return Mono.zip(
                        client.raw()
                                .get(layout.inputs(plan.submission(), page))
                                .mapNotNull(read -> inputs.read(read.data())),
                        client.raw().get(layout.state(page)))
                .map(read -> new TaskPageRunner<>(layout, plan, results, work, holding, read.getT1(), read.getT2()))
                .flatMap(TaskPageRunner::runTasks);
    }

    private Mono<Void> runTasks() {
        // This subscription needs no disposal: leaving() completes at the latest when this worker releases its page of
        // tasks.
        holding.leaving().subscribe(null, null, () -> leaving = true);
        return record(state, multi -> multi)
                .then(Mono.defer(this::attempt).repeat(() -> current != null).then());
    }

    private Mono<Void> attempt() {
        Integer number = current;
        if (number == null) {
            return Mono.empty();
        }
        I input = inputs.get(number - plan.firstOf(holding.partition()));
        Task<I> task = new Task<>(number, input, state.failures(number), holding.fence());
        return Mono.defer(() -> Mono.<R>from(work.apply(task)))
                .map(results::write)
                .switchIfEmpty(Mono.fromSupplier(() -> results.write(null)))
                .map(result -> done(number, result)
                        .onErrorResume(BadRequestException.class, tooLarge -> failed(number, tooLarge)))
                .onErrorResume(failure -> Mono.just(failed(number, failure)))
                .flatMap(outcome -> outcome);
    }

    private Mono<Void> done(int task, byte[] result) {
        return record(state.withDone(task), multi -> multi.create(layout.result(task), result, CreateMode.PERSISTENT));
    }

    private Mono<Void> failed(int task, Throwable failure) {
        PageState after = state.failures(task) + 1 >= plan.attempts()
                ? state.withPermanentFailure(task, failure.toString())
                : state.withFailure(task);
        return record(after, multi -> multi);
    }

    /** Stores a task's outcome and marks the next task as started. */
    private Mono<Void> record(PageState after, UnaryOperator<MultiBuilder> result) {
        PageState now = withoutPoison(after);
        Integer next = leaving ? null : nextOf(now);
        PageState begun = next == null ? now : now.withBegun(next);
        if (begun.equals(state)) {
            current = null;
            return Mono.empty();
        }
        return holding.fence()
                .run(multi -> result.apply(multi).set(layout.state(holding.partition()), STATES.write(begun), version))
                .doOnNext(done -> {
                    state = begun;
                    current = next;
                    version++;
                })
                .retryWhen(RetryPolicy.of("page " + holding.partition() + " of " + layout.run())
                        .modifyErrorFilter(passes -> TaskPageRunner::isSafeToRetry))
                .then();
    }

    /** Whether the write was definitely not applied and can be retried without rerunning the task. */
    private static boolean isSafeToRetry(Throwable failure) {
        return failure instanceof RetryableException
                || failure instanceof RefusedException refused
                        && (refused.code() == ErrorCode.TREE_FULL || refused.code() == ErrorCode.QUOTA_EXCEEDED);
    }

    private PageState withoutPoison(PageState after) {
        PageState now = after;
        for (Integer next = nextOf(now); next != null && now.begun(next) >= STARTS_MAX; next = nextOf(now)) {
            now = now.withPermanentFailure(next, "the task was started " + STARTS_MAX + " times but never finished");
        }
        return now;
    }

    /**
     * Picks the unfinished task with the fewest failures. A task that has just failed thus waits behind the others,
     * which gives a transient problem time to clear.
     */
    private @Nullable Integer nextOf(PageState now) {
        int first = plan.firstOf(holding.partition());
        return IntStream.range(first, first + inputs.size())
                .filter(task -> !now.isOver(task))
                .boxed()
                .min(Comparator.comparing(now::failures))
                .orElse(null);
    }
}
