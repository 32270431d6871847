package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.client.recipe.support.PageState;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.recipe.support.RunLayout;
import io.fluxkeeper.client.recipe.work.DeadLetters;
import io.fluxkeeper.client.recipe.work.WorkQueue;
import io.fluxkeeper.client.support.SplitWrites;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Records a finished run in its page states, and reopens it. A lock keeps the two apart. */
record RunSummary(Run run) {
    private static final String REMOVED = "the task was deleted from the run's queue";
    private static final int WRITES_AT_ONCE = 16;

    /** Emits whether the run is over; it is not if its queue has elements again. */
    Mono<Boolean> close() {
        FluxkeeperClient client = run.client();
        return locked(fence -> client.at(run.layout().over())
                        .stat()
                        .map(closed -> true)
                        .switchIfEmpty(WorkQueue.isEmpty(client, run.queue())
                                .flatMap(empty -> empty ? write(fence).thenReturn(true) : Mono.just(false))))
                .onErrorReturn(LeaseLostException.class, false)
                .retryWhen(Retries.of("closing the run " + run.layout().run()));
    }

    private Mono<Void> write(Fence fence) {
        Flux<Operation> states = run.done()
                .zipWith(run.failures())
                .flatMapMany(
                        read -> Flux.range(0, run.plan().pages()).map(page -> state(page, read.getT1(), read.getT2())));
        // A run that is being deleted also has an empty queue.
        return Batches.of(states.concatWithValues(Batches.create(run.layout().over(), null)))
                .concatMap(all -> SplitWrites.send(
                        all,
                        batch -> fence.run(multi -> multi.check(run.layout().plan(), Operation.ANY_VERSION)
                                .check(run.queue().ready().value(), Operation.ANY_VERSION)
                                .addAll(batch))))
                .then();
    }

    private Operation state(int page, SortedSet<Integer> done, Map<Integer, String> reasons) {
        int first = run.plan().firstOf(page);
        int end = run.plan().firstOf(page + 1);
        SortedMap<Integer, String> failed = new TreeMap<>();
        IntStream.range(first, end)
                .filter(task -> !done.contains(task))
                .forEach(task -> failed.put(task, reasons.getOrDefault(task, REMOVED)));
        byte[] state = PageState.JSON.write(new PageState(done.subSet(first, end), failed, Map.of(), Map.of()));
        return new Operation.SetData(ZnodePath.of(run.layout().state(page)), state, Operation.ANY_VERSION);
    }

    /** Makes the failed tasks unfinished again, and emits their number. */
    Mono<Long> reopen() {
        FluxkeeperClient client = run.client();
        DeadLetters letters = new DeadLetters(client, run.queue());
        Flux<Integer> requeued = letters.requeueTasks(failed -> RunLayout.element(RunLayout.taskOf(failed.name())))
                .map(failed -> RunLayout.taskOf(failed.name()));
        Mono<Long> reopened =
                locked(fence -> fence.run(multi -> multi.delete(run.layout().over(), Operation.ANY_VERSION))
                        .onErrorComplete(NoNodeException.class)
                        .then(run.stateZnodes().next())
                        .flatMapIterable(pages -> pages)
                        .flatMap(page -> forgetFailures(fence, page), WRITES_AT_ONCE)
                        .concatWith(requeued)
                        .distinct()
                        .count());
        return checkRoomForLock()
                .onErrorResume(
                        QuotaWait::isExceeded, full -> letters.deleteReasons().then(checkRoomForLock()))
                .onErrorComplete(failure -> !QuotaWait.isExceeded(failure))
                .then(reopened);
    }

    /** A lock waits for room in a quota for ever, but the reasons of the failed tasks may be taking that room. */
    private Mono<Void> checkRoomForLock() {
        String directory = run.layout().inputs(run.plan().id()) + "/room";
        return run.client()
                .multi()
                .create(directory, null, CreateMode.PERSISTENT)
                .create(directory + "/node", null, CreateMode.PERSISTENT)
                .delete(directory + "/node", Operation.ANY_VERSION)
                .delete(directory, Operation.ANY_VERSION)
                .run()
                .then();
    }

    private Flux<Integer> forgetFailures(Fence fence, Children.Child page) {
        PageState state = PageState.of(page.data());
        String path = run.layout().states() + "/" + page.name();
        return state.failed().isEmpty()
                ? Flux.empty()
                : fence.run(multi -> multi.set(
                                path,
                                PageState.JSON.write(state.withoutFailed()),
                                page.stat().version()))
                        .thenMany(Flux.fromIterable(state.failed().keySet()));
    }

    private <T> Mono<T> locked(Function<Fence, Mono<T>> step) {
        return DistributedLock.of(run.layout().inputs(run.plan().id()) + "/lock")
                .<T>using(run.client(), step)
                .single();
    }
}
