package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.Outcome;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.partition.Holding;
import io.fluxkeeper.client.recipe.support.OverrunDetector;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.PageState;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.recipe.work.BackPressure;
import io.fluxkeeper.client.recipe.work.CommitWrites;
import io.fluxkeeper.client.recipe.work.FailingJobs;
import io.fluxkeeper.client.recipe.work.JobFailures;
import io.fluxkeeper.client.recipe.work.RetryRules;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * Runs the tasks of one page in turn, by the protocol of 0.4.0 and earlier, so that workers of those releases can share the
 * run. Each start and each outcome is a new version of the page's state, which therefore also fences the attempt.
 */
final class PageRunner {
    private final Run run;
    private final RetryRules rules;
    private final TaskWorker<?, ?> worker;
    private final Holding page;
    private final JobFailures failures;
    private final FailingJobs failing;
    private final BackPressure backPressure;
    private final String path;
    private final int first;

    /** When each task that has failed here may be tried again. */
    private final Map<Integer, Long> dueMillis = new ConcurrentHashMap<>();

    /** How often the work on each task has found a queue or a quota full. */
    private final Map<Integer, Integer> restarts = new ConcurrentHashMap<>();

    private volatile boolean leaving;

    PageRunner(
            Run run,
            RetryRules rules,
            TaskWorker<?, ?> worker,
            Holding page,
            FailingJobs failing,
            BackPressure backPressure) {
        this.run = run;
        this.rules = rules;
        this.worker = worker;
        this.page = page;
        this.failing = failing;
        this.backPressure = backPressure;
        this.failures = new JobFailures(run.client(), run.layout().run(), rules);
        this.path = run.layout().state(page.partition());
        this.first = run.plan().firstOf(page.partition());
    }

    /** Completes when the page has no unfinished task, or after the current task if the page moves to another worker. */
    Mono<Void> run(InputPages<?> pages) {
        page.leaving().subscribe(null, null, () -> leaving = true);
        return pages.split(page.partition())
                .flatMapMany(inputs -> run.client()
                        .raw()
                        .get(path)
                        .flatMap(read -> next(
                                inputs, PageState.of(read.data()), read.stat().version()))
                        .repeat()
                        .takeWhile(more -> more))
                .retryWhen(Retries.of("working on " + path))
                .onErrorComplete(LeaseLostException.class)
                .then();
    }

    /** Takes the unfinished task with the fewest failures, and emits whether there was one. */
    private Mono<Boolean> next(List<byte[]> inputs, PageState state, int version) {
        Integer task = IntStream.range(first, first + inputs.size())
                .filter(each -> !state.isOver(each))
                .boxed()
                .min(Comparator.comparingInt(state::failuresOf))
                .orElse(null);
        if (task == null || leaving) {
            return Mono.just(false);
        }
        long wait = dueMillis.getOrDefault(task, 0L) - nowMillis();
        if (wait > 0) {
            return page.leaving().timeout(Duration.ofMillis(wait), Mono.empty()).thenReturn(true);
        }
        int starts = state.begun().getOrDefault(task, 0);
        Mono<?> step = starts >= RetryRules.STARTS_MAX
                ? write(
                        state.withPermanentFailure(task, failures.reportCrashes(describe(task), "task", starts)),
                        version,
                        multi -> multi)
                : write(state.withBegun(task), version, multi -> multi)
                        .flatMap(begun -> attempt(task, inputs.get(task - first), state, version + 1, begun.zxid()));
        return step.thenReturn(true);
    }

    private Mono<Outcome> attempt(int task, byte[] input, PageState state, int version, Zxid token) {
        CommitWrites writes = new CommitWrites(describe(task));
        List<Operation> checks = new ArrayList<>(page.fence().checks());
        checks.add(new Operation.Check(ZnodePath.of(path), version));
        Fence fence = Fence.ofClaim(run.client(), describe(task), token, checks, writes::add);
        Sinks.One<Operation> fatal = Sinks.one();
        Flux<Operation> execution = OverrunDetector.monitor(
                describe(task), () -> worker.execute(run, task, input, state.failuresOf(task), fence));
        Mono<Operation> work = fatal.asMono()
                .or(Mono.deferContextual(context -> FatalErrors.intercept(execution, context, fatal::tryEmitError)
                        .single()));
        // The empty cleanup waits for work that has exceeded its time limit to stop.
        return Work.withCleanup(RetryRules.within(rules.timeLimit(), work), Mono.empty())
                .map(result -> write(
                                state.withDone(task),
                                version,
                                multi -> writes.addTo(multi).addAll(List.of(result)))
                        .retryWhen(backPressure.ofCommit(describe(task), this::isTheTasksFault, Mono.never()))
                        .doOnNext(done -> failing.succeeded(describe(task)))
                        .onErrorResume(this::isTheTasksFault, why -> fail(task, state, version, why)))
                .onErrorResume(why -> Mono.just(fail(task, state, version, why)))
                .flatMap(outcome -> outcome);
    }

    private boolean isTheTasksFault(Throwable why) {
        return !(why instanceof LeaseLostException
                || why instanceof OutcomeUnknownException
                || OwnZnodes.isSessionOver(why)
                || concerns(why, path));
    }

    private static boolean concerns(Throwable failure, String znode) {
        return failure instanceof RefusedException refused && znode.equals(refused.path());
    }

    /** A shutdown makes healthy tasks fail, so such a failure does not count, and the page waits for its next worker. */
    private Mono<Outcome> fail(int task, PageState state, int version, Throwable why) {
        return ClientInternals.shutdown(run.client()).hasBegun()
                ? page.leaving().then(Mono.empty())
                : Mono.defer(() -> countFailure(task, state, version, why));
    }

    private Mono<Outcome> countFailure(int task, PageState state, int version, Throwable why) {
        boolean forbidden = JobFailures.forbidsRetry(why);
        if (!forbidden && BackPressure.isCauseOf(why)) {
            return write(state, version, multi -> multi)
                    .delayUntil(notBegun -> Mono.firstWithSignal(
                            page.leaving(),
                            backPressure.beforeRestart(describe(task), why, restarts.merge(task, 1, Integer::sum))));
        }
        int failed = state.failuresOf(task) + 1;
        String reason = failures.report(describe(task), failed, why);
        if (forbidden) {
            failing.gaveUp(describe(task));
        } else {
            dueMillis.put(task, nowMillis() + failing.failed(describe(task), rules, failed));
        }
        return write(
                failures.isLast(failed, why) ? state.withPermanentFailure(task, reason) : state.withFailure(task),
                version,
                multi -> multi);
    }

    private Mono<Outcome> write(PageState state, int version, UnaryOperator<MultiBuilder> more) {
        return page.fence()
                .run(multi -> more.apply(multi.set(path, PageState.JSON.write(state), version)))
                .retryWhen(Retries.of("updating " + path)
                        .filter(why -> why instanceof RetryableException
                                || why instanceof RefusedException refused && refused.code() == ErrorCode.TREE_FULL))
                .retryWhen(QuotaWait.of("updating " + path)
                        .modifyErrorFilter(exceeded -> exceeded.and(why -> concerns(why, path))));
    }

    private String describe(int task) {
        return "task " + task + " of " + run.layout().run();
    }

    private static long nowMillis() {
        return Schedulers.parallel().now(TimeUnit.MILLISECONDS);
    }
}
