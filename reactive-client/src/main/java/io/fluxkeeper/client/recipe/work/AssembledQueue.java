package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.Fallback;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Adds and moves queue elements with ordinary reads and writes; see {@link Fallback}. */
final class AssembledQueue {

    private AssembledQueue() {}

    static Mono<Void> prepare(FluxkeeperClient client, QueueLayout queue) {
        return Flux.fromIterable(queue.required())
                .concatMap(path -> Directories.ensure(client, path))
                .then();
    }

    static Mono<Void> enqueue(
            FluxkeeperClient client, RecipeOperation.Enqueue put, PutOrder.Ticket ticket, IntFunction<Throwable> full) {
        QueueLayout queue = QueueLayout.of(put.path());
        ZnodePath directory = put.delayMillis() == 0 ? queue.ready() : queue.delayed();
        String plain = ElementName.prefix(put.priority());
        String prefix = put.delayMillis() == 0 ? plain : ElementName.delayed(nowMillis() + put.delayMillis(), plain);

        return prepare(client, queue)
                .then(Mono.zip(
                        Mono.zip(
                                WorkQueue.count(client, queue.ready()),
                                WorkQueue.count(client, queue.delayed()),
                                Integer::sum),
                        WorkQueue.count(client, queue.failed()),
                        numbered(client, directory, prefix)))
                .flatMap(found -> found.getT1() + found.getT2() < put.capacity()
                        ? ticket.turn().thenReturn(found.getT3().data(put.data()))
                        : Mono.error(full.apply(found.getT2())))
                .flatMapMany(spec -> Flux.merge(client.raw().create(spec), Mono.fromRunnable(ticket::close)))
                // A negative number is the only sign that the 32-bit counter has already overflowed.
                .concatMap(created -> created.path().name().startsWith(prefix + "-")
                        ? useLongNumbers(client, directory)
                        : Mono.empty())
                .then();
    }

    /** Moves a due element to the ready ones. Does nothing if another consumer was faster. */
    static Mono<Void> makeReady(FluxkeeperClient session, QueueLayout queue, String delayed) {
        String path = queue.delayed().child(delayed).value();
        String name = ElementName.undelayed(delayed);
        Mono<CreateSpec> ready = ElementName.failures(name) == 0
                ? numbered(session, queue.ready(), ElementName.prefix(ElementName.priority(name)))
                : Mono.just(CreateSpec.of(queue.ready().child(name).value()));
        return ready.zipWith(session.at(path).get(), (spec, element) -> spec.data(element.data()))
                .flatMap(spec -> session.multi()
                        .delete(path, Operation.ANY_VERSION)
                        .create(spec)
                        .run())
                .then()
                .onErrorComplete(failure -> failure instanceof NoNodeException missing && path.equals(missing.path()));
    }

    /** Emits the spec of a new element, whose name is the prefix followed by its number. */
    static Mono<CreateSpec> numbered(FluxkeeperClient client, ZnodePath directory, String prefix) {
        String path = directory.child(prefix).value();
        return client.at(directory.value())
                .stat()
                .filter(QueueLayout::needsLongNumbers)
                .delayUntil(stat -> stat.dataLength() == 0 ? useLongNumbers(client, directory) : Mono.empty())
                .map(stat ->
                        CreateSpec.of(path + QueueLayout.LONG_NUMBER_PREFIX).withLongNumber())
                .defaultIfEmpty(CreateSpec.of(path))
                .map(spec -> spec.mode(CreateMode.PERSISTENT_SEQUENTIAL));
    }

    /** A failure is ignored, because the next put tries again. */
    private static Mono<Void> useLongNumbers(FluxkeeperClient client, ZnodePath directory) {
        return client.at(directory.value())
                .set(QueueLayout.LONG_NUMBERS)
                .onErrorComplete()
                .then();
    }

    /** The wall-clock time, from the scheduler that also times the delays, so that a simulation controls both. */
    static long nowMillis() {
        return Schedulers.parallel().now(TimeUnit.MILLISECONDS);
    }
}
