package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Adds and counts the elements of a queue. */
public final class WorkQueue {
    private WorkQueue() {}

    /** @param full builds the error for a full queue from the number of failed elements */
    public static Mono<Void> enqueue(
            FluxkeeperClient client, RecipeOperation.Enqueue put, IntFunction<Throwable> full) {
        return client.raw()
                .multi(List.of(put))
                .then()
                .onErrorMap(
                        RefusedException.class,
                        refused -> refused.code() == ErrorCode.QUOTA_EXCEEDED
                                        && refused.refused().expected() != null
                                ? full.apply(Objects.requireNonNullElse(
                                                refused.refused().actual(), 0L)
                                        .intValue())
                                : refused);
    }

    /** Counts the elements that are ready, claimed or delayed. */
    public static Mono<Integer> size(FluxkeeperClient client, QueueLayout queue) {
        return Mono.zip(count(client, queue.ready()), count(client, queue.delayed()), Integer::sum)
                .flatMap(size ->
                        size > 0 ? Mono.just(size) : isEmpty(client, queue).map(empty -> empty ? 0 : 1));
    }

    /** Reads the ready elements before and after the delayed ones, so that an element that moves between them is not missed. */
    public static Mono<Boolean> isEmpty(FluxkeeperClient client, QueueLayout queue) {
        Mono<Optional<Stat>> ready = client.at(queue.ready().value()).stat().singleOptional();
        return ready.flatMap(before -> before.map(Stat::numChildren).orElse(0) > 0
                ? Mono.just(false)
                : count(client, queue.delayed())
                        .flatMap(delayed -> ready.map(after -> delayed == 0 && after.equals(before))));
    }

    /** Counts the children of a znode, which may be missing. */
    public static Mono<Integer> count(FluxkeeperClient client, ZnodePath directory) {
        return client.at(directory.value()).stat().map(Stat::numChildren).defaultIfEmpty(0);
    }

    /** Whether a due element is waiting for a consumer. */
    public static Mono<Boolean> hasUnclaimed(FluxkeeperClient client, QueueLayout queue) {
        return QueueBacklog.of(client, queue).map(backlog -> backlog.ready() > 0);
    }

    /** The wall-clock time, from the scheduler that also times the delays, so that a simulation controls both. */
    static long nowMillis() {
        return Schedulers.parallel().now(TimeUnit.MILLISECONDS);
    }
}
