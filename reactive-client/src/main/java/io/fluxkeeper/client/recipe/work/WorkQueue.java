package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.recipe.queue.FailedElement;
import io.fluxkeeper.client.recipe.support.Fallback;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The operations on a queue other than consuming it. */
public final class WorkQueue {
    private static final int READS_AT_ONCE = 16;

    private WorkQueue() {}

    /** @param full builds the error for a full queue from the number of failed elements */
    public static Mono<Void> enqueue(
            FluxkeeperClient client, RecipeOperation.Enqueue put, IntFunction<Throwable> full) {
        Mono<Void> operation = client.raw()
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
        return Mono.using(
                () -> PutOrder.next(client),
                ticket -> Fallback.of(client)
                        .choose(
                                operation,
                                () -> AssembledQueue.enqueue(client.forRecipe(put.path()), put, ticket, full)),
                PutOrder.Ticket::close);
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

    /** Lists the dead letters in queue order. */
    public static Flux<FailedElement> failed(FluxkeeperClient client, QueueLayout queue) {
        // All names are read first: a caller that requeues the elements would otherwise meet them again when they fail.
        return client.at(queue.failed().value())
                .childNames()
                .collectList()
                .flatMapIterable(names -> names)
                .flatMapSequential(name -> failed(client, queue.failed().child(name)), READS_AT_ONCE)
                .onErrorComplete(NoNodeException.class);
    }

    private static Mono<FailedElement> failed(FluxkeeperClient client, ZnodePath path) {
        return Mono.zip(
                        client.raw().get(path.value()),
                        client.raw().get(QueueLayout.reason(path).value()),
                        (element, reason) -> new FailedElement(
                                path.name(), element.data(), reason.data() == null ? "" : reason.text()))
                .onErrorComplete(NoNodeException.class);
    }

    /**
     * Makes a dead letter ready again, with a fresh attempt count. Completes empty if another client was faster.
     *
     * @param name its new name; null to append it to the elements of its priority
     */
    public static Mono<FailedElement> requeue(
            FluxkeeperClient client, QueueLayout queue, FailedElement element, @Nullable String name) {
        ZnodePath path = queue.failed().child(element.name());
        Mono<CreateSpec> ready = name != null
                ? Mono.just(CreateSpec.of(queue.ready().child(name).value()))
                : AssembledQueue.numbered(
                        client, queue.ready(), ElementName.prefix(ElementName.priority(element.name())));
        return ready.flatMap(spec -> client.multi()
                        .delete(QueueLayout.reason(path).value(), Operation.ANY_VERSION)
                        .delete(path.value(), Operation.ANY_VERSION)
                        .create(spec.data(element.data()))
                        .run())
                .thenReturn(element)
                .onErrorComplete(NoNodeException.class);
    }
}
