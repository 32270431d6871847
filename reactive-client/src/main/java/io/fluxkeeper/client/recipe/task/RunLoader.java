package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.Outcome;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.client.recipe.support.PageState;
import io.fluxkeeper.client.recipe.support.Plan;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.RunLayout;
import io.fluxkeeper.client.recipe.work.Claim;
import io.fluxkeeper.client.support.SplitWrites;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.Avoidance;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Moves a run onto its queue. A run is submitted as pages of inputs, which takes few writes. The
 * first worker creates the queue with one element, whose work is to add the unfinished tasks. If that worker dies, another continues.
 */
final class RunLoader {

    private static final int PAGES_AT_ONCE = 8;

    private record Addition(int task, List<Operation> operations) {}

    private final Run run;
    private final FluxkeeperClient client;
    private final RunLayout layout;
    private final Plan plan;
    private final QueueLayout queue;

    RunLoader(Run run) {
        this.run = run;
        this.client = run.client();
        this.layout = run.layout();
        this.plan = run.plan();
        this.queue = run.queue();
    }

    /**
     * Creates the queue. Never completes, because the caller learns of the queue from the changed plan.
     *
     * <p>Workers of earlier releases may have begun the run without a queue. Deleting their partitions in the same transaction
     * invalidates their fences, so the page states that the loader reads are final.
     */
    Mono<Void> createQueue() {
        String what = "starting the run " + layout.run();
        Mono<Outcome> move = client.when(Condition.exists(layout.pages()))
                .then(multi -> addQueue(multi).deleteSubtree(layout.pages(), true))
                .otherwise(this::addQueue)
                .run()
                .retryWhen(QuotaWait.of(what))
                .onErrorComplete(NodeExistsException.class); // another worker was faster
        return RetryPolicy.acrossSessions(client, what, (session, id) -> move).then(Mono.never());
    }

    private MultiBuilder addQueue(MultiBuilder multi) {
        multi.check(layout.inputs(plan.id()), Operation.ANY_VERSION)
                .create(queue.path().value(), null, CreateMode.PERSISTENT)
                .set(layout.plan(), Plan.JSON.write(plan.onQueue()));
        for (ZnodePath directory :
                List.of(queue.ready(), queue.delayed(), queue.claims(), queue.failed(), queue.consumers())) {
            multi.create(directory.value(), null, CreateMode.PERSISTENT);
        }
        return multi.create(queue.ready().child(RunLayout.LOADER).value(), "0", CreateMode.PERSISTENT);
    }

    /** Adds the tasks from the loader's position on. Each transaction also advances that position. */
    Mono<Void> load(Claim loader, InputPages<?> pages) {
        String position = loader.path().value();
        Flux<Addition> additions = client.raw()
                .get(position)
                .zipWith(run.stateZnodes().next())
                .flatMapMany(read -> additions(Integer.parseInt(read.getT1().text()), read.getT2(), pages));
        Flux<?> loading = Batches.of(additions, Addition::operations)
                .concatMap(all -> SplitWrites.send(
                        all,
                        batch -> loader.fence()
                                .run(multi -> {
                                    batch.forEach(addition -> multi.addAll(addition.operations()));
                                    return multi.set(
                                            position,
                                            Integer.toString(
                                                    batch.get(batch.size() - 1).task() + 1));
                                })
                                .retryWhen(QuotaWait.of("adding the tasks of " + layout.run()))))
                .retryWhen(Retries.of("adding the tasks of " + layout.run()));
        return loader.run(() -> loading, null).then(loader.done()).onErrorComplete(LeaseLostException.class);
    }

    private Flux<Addition> additions(int from, List<Children.Child> stateZnodes, InputPages<?> pages) {
        Map<String, PageState> states =
                stateZnodes.stream().collect(Collectors.toMap(Children.Child::name, page -> PageState.of(page.data())));
        return Flux.range(0, plan.pages())
                .filter(page -> plan.firstOf(page + 1) > from)
                .flatMapSequential(
                        page -> pages.split(page).flatMapIterable(inputs -> {
                            PageState state = states.getOrDefault(page.toString(), PageState.NEW);
                            return IntStream.range(Math.max(from, plan.firstOf(page)), plan.firstOf(page + 1))
                                    .filter(task -> !state.done().contains(task))
                                    .mapToObj(task -> addition(task, inputs.get(task - plan.firstOf(page)), state))
                                    .toList();
                        }),
                        PAGES_AT_ONCE);
    }

    /** Carries over the failures that the page state records. */
    private Addition addition(int task, byte[] input, PageState state) {
        String name = RunLayout.element(task);
        String reason = state.failed().get(task);
        if (reason != null) {
            ZnodePath failed = queue.failed().child(name);
            return new Addition(
                    task,
                    List.of(
                            Batches.create(failed.value(), input),
                            Batches.create(QueueLayout.reason(failed).value(), ZnodeData.text(reason))));
        }
        for (int failures = state.failures().getOrDefault(task, 0); failures > 0; failures--) {
            name = ElementName.afterFailure(name, Zxid.ZERO, Avoidance.NONE);
        }
        return new Addition(
                task, List.of(Batches.create(queue.ready().child(name).value(), input)));
    }
}
