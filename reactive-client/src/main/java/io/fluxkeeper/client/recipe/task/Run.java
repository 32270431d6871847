package io.fluxkeeper.client.recipe.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.partition.Share;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.client.recipe.support.PageState;
import io.fluxkeeper.client.recipe.support.Plan;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.RunLayout;
import io.fluxkeeper.client.recipe.work.DeadLetters;
import io.fluxkeeper.client.recipe.work.WorkQueue;
import io.fluxkeeper.client.support.SplitWrites;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads a submitted run. Its outcomes are in the page states, except while it is on its queue.
 *
 * @param submitted the transaction that created the plan, which tells a run from its successor
 * @param over whether the outcomes of the queue have been copied to the page states
 */
record Run(FluxkeeperClient client, RunLayout layout, Plan plan, Zxid submitted, boolean over) {
    private static final Logger LOG = LoggerFactory.getLogger(Run.class);
    private static final int RESULTS_PER_READ = 100;
    private static final int READS_AT_ONCE = 16;

    /** Streams the run at a path whenever it is submitted, moved to its queue, over or deleted. */
    static Flux<Optional<Run>> follow(FluxkeeperClient client, RunLayout layout) {
        return Children.of(client, layout.run())
                .map(children -> children.stream()
                        .filter(child -> child.name().equals(RunLayout.PLAN) && child.data() != null)
                        .findFirst()
                        .map(plan -> of(
                                client,
                                layout,
                                plan.data(),
                                plan.stat(),
                                children.stream().anyMatch(child -> child.name().equals(RunLayout.OVER)))))
                .distinctUntilChanged()
                .doOnNext(run -> {
                    if (run.isEmpty()) {
                        LOG.info("waiting for a run to be submitted at {}", layout.run());
                    }
                });
    }

    static @Nullable Run of(
            FluxkeeperClient client, RunLayout layout, byte @Nullable [] data, Stat stat, boolean over) {
        Plan plan = Plan.JSON.read(data);
        return plan == null ? null : new Run(client, layout, plan, stat.czxid(), plan.queue() != null && over);
    }

    boolean isOnQueue() {
        return plan.queue() != null && !over;
    }

    QueueLayout queue() {
        return layout.queue(plan);
    }

    Flux<List<Children.Child>> stateZnodes() {
        return Children.of(client, ZnodePath.of(layout.states()));
    }

    private Flux<List<PageState>> states() {
        return stateZnodes()
                .map(pages ->
                        pages.stream().map(page -> PageState.of(page.data())).toList());
    }

    Flux<Progress> progress() {
        if (!isOnQueue()) {
            return states().map(states -> new Progress(
                    plan.tasks(),
                    states.stream().mapToInt(state -> state.done().size()).sum(),
                    states.stream().mapToInt(state -> state.failed().size()).sum()));
        }
        return Flux.combineLatest(
                        childCount(ZnodePath.of(layout.results())),
                        childCount(queue().failed()),
                        (done, failed) -> new Progress(plan.tasks(), done, failed))
                .onBackpressureLatest()
                .concatMap(seen -> seen.done() + seen.failed() < plan.tasks() ? Mono.just(seen) : exactProgress(), 0);
    }

    /** Two streams could count a task both as failed and, after it was run again, as done. Reading in this order cannot. */
    private Mono<Progress> exactProgress() {
        return WorkQueue.count(client, ZnodePath.of(layout.results()))
                .flatMap(done -> WorkQueue.count(client, queue().failed())
                        .map(failed -> new Progress(plan.tasks(), done, failed)))
                .retryWhen(Retries.of("reading the progress of " + layout.run()));
    }

    private Flux<Integer> childCount(ZnodePath directory) {
        return Flux.defer(() -> {
            AtomicInteger count = new AtomicInteger();
            AtomicBoolean exact = new AtomicBoolean();
            return RetryPolicy.observe(
                            client, ObserveSpec.subtree(directory.value()).downTo(1))
                    .mapNotNull(event -> {
                        if (event instanceof TreeEvent.Reset) {
                            count.set(0);
                            exact.set(false);
                        } else if (event instanceof TreeEvent.Exact) {
                            exact.set(true);
                        } else if (event instanceof TreeEvent.OfZnode znode
                                && !znode.path().equals(directory)) {
                            EventType type =
                                    event instanceof TreeEvent.Changed changed ? changed.type() : EventType.CREATED;
                            count.addAndGet(type == EventType.CREATED ? 1 : type == EventType.DELETED ? -1 : 0);
                        }
                        return exact.get() ? count.get() : null;
                    })
                    .onBackpressureLatest();
        });
    }

    /** The reasons of the tasks that have used up their attempts. */
    Mono<TreeMap<Integer, String>> failures() {
        return isOnQueue()
                ? new DeadLetters(client, queue())
                        .list()
                        .collect(
                                TreeMap::new,
                                (all, failed) ->
                                        all.put(RunLayout.taskOf(failed.name()), PageState.shortened(failed.reason())))
                : states().next()
                        .flatMapIterable(states -> states)
                        .collect(TreeMap::new, (all, state) -> all.putAll(state.failed()));
    }

    /** The tasks that have a result. */
    Mono<TreeSet<Integer>> done() {
        return client.at(layout.results()).childNames().map(Integer::valueOf).collect(TreeSet::new, TreeSet::add);
    }

    /**
     * Streams outcomes in input order.
     *
     * @param all whether every task must have one; otherwise unfinished tasks are left out
     */
    <R> Flux<TaskOutcome<R>> outcomes(TypedCodec<R> codec, boolean all) {
        return failures().flatMapMany(failures -> {
            Flux<Integer> tasks = all
                    ? Flux.range(0, plan.tasks())
                    : done().doOnNext(done -> done.addAll(failures.keySet())).flatMapIterable(ended -> ended);
            return tasks.buffer(RESULTS_PER_READ)
                    .concatMap(batch -> readTogether(batch)
                            .flatMapMany(read -> Flux.range(0, batch.size())
                                    .flatMapSequential(
                                            i -> {
                                                int task = batch.get(i);
                                                if (i < read.size() && read.get(i) instanceof ReadResult.Data result) {
                                                    return Mono.just(
                                                            new TaskOutcome<R>(task, codec.read(result.data()), null));
                                                }
                                                return failures.containsKey(task)
                                                        ? Mono.just(new TaskOutcome<R>(task, null, failures.get(task)))
                                                        : client.raw()
                                                                .get(layout.result(task))
                                                                .map(result -> new TaskOutcome<R>(
                                                                        task, codec.read(result.data()), null));
                                            },
                                            READS_AT_ONCE)));
        });
    }

    /** The list lacks results that do not fit one reply, and is empty if the request is too large for the peer. */
    private Mono<List<ReadResult>> readTogether(List<Integer> tasks) {
        List<ReadOperation> reads = tasks.stream()
                .<ReadOperation>map(task -> new ReadOperation.Get(ZnodePath.of(layout.result(task))))
                .toList();
        return client.raw()
                .multiRead(reads)
                .map(ServerReply.ManyRead::results)
                .onErrorReturn(SplitWrites::isTooLarge, List.of());
    }

    /** Streams the workers, each with the pages of the tasks that it is running. */
    Flux<List<Share>> shares() {
        if (plan.queue() == null) {
            return Flux.just(List.of());
        }
        return Flux.combineLatest(
                        Children.of(client, queue().consumers()), Children.of(client, queue().claims()), this::shares)
                .distinctUntilChanged()
                .onBackpressureLatest();
    }

    private List<Share> shares(List<Children.Child> workers, List<Children.Child> claims) {
        Map<String, Set<Integer>> pages = new HashMap<>();
        for (Children.Child claim : claims) {
            byte[] worker = claim.data();
            if (worker != null && !claim.name().equals(RunLayout.LOADER)) {
                pages.computeIfAbsent(new String(worker, UTF_8), first -> new TreeSet<>())
                        .add(plan.pageOf(RunLayout.taskOf(claim.name())));
            }
        }
        return workers.stream()
                .map(worker ->
                        new Share(OwnerData.holderOf(worker.data()), pages.getOrDefault(worker.name(), Set.of())))
                .toList();
    }
}
