package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.queue.FailedElement;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The elements of a queue that have been set aside.
 *
 * @param client the recipe's client, whose new znodes inherit their ACLs
 */
public record DeadLetters(FluxkeeperClient client, QueueLayout queue) {
    private static final int REQUESTS_AT_ONCE = 16;

    /** The limits of a transaction that moves all dead letters, with two operations for each. */
    private static final int MOVED_AT_ONCE_MAX = 499;

    private static final int BYTES_AT_ONCE_MAX = 1 << 20;

    /** Lists the dead letters in queue order. */
    public Flux<FailedElement> list() {
        // All names are read first: a caller that requeues the elements would otherwise meet them again when they fail.
        return names().flatMapIterable(names -> names).flatMapSequential(this::read, REQUESTS_AT_ONCE);
    }

    private Mono<List<String>> names() {
        return client.at(queue.failed().value())
                .childNames()
                .onErrorComplete(NoNodeException.class)
                .collectList();
    }

    private Mono<FailedElement> read(String name) {
        Mono<String> reason = client.raw()
                .get(reasonOf(name).value())
                .filter(read -> read.data() != null)
                .map(read -> read.text())
                .onErrorComplete(NoNodeException.class)
                .defaultIfEmpty("");
        return client.raw()
                .get(queue.failed().child(name).value())
                .zipWith(reason, (element, text) -> new FailedElement(name, element.data(), text))
                .onErrorComplete(NoNodeException.class);
    }

    /** Deletes a dead letter, and emits whether it still existed. */
    public Mono<Boolean> discard(FailedElement element) {
        return remove(element, multi -> multi);
    }

    /** Appends a dead letter to the elements of its priority with a fresh attempt count, and emits whether it still existed. */
    public Mono<Boolean> requeue(FailedElement element) {
        return moveBack(element)
                .onErrorResume(
                        QuotaWait::isExceeded,
                        full -> names().flatMapIterable(names -> names)
                                .map(this::reasonOf)
                                .buffer(REQUESTS_AT_ONCE) // the other dead letters stay, so they keep as many reasons
                                // as possible
                                .concatMap(reasons -> deleteEach(reasons)
                                        .then(moveBack(element))
                                        .onErrorComplete(QuotaWait::isExceeded))
                                .next()
                                .switchIfEmpty(Mono.error(full)));
    }

    private Mono<Boolean> moveBack(FailedElement element) {
        return numbered(element).flatMap(spec -> remove(element, multi -> multi.create(spec)));
    }

    /** Requeues the dead letters of a queue in order, and emits each. */
    public Flux<FailedElement> requeueElements() {
        return requeueEach(1, this::moveBack)
                .onErrorResume(
                        QuotaWait::isExceeded,
                        full -> requeueAtOnce()
                                .onErrorMap(
                                        failure -> failure instanceof RefusedException
                                                || failure instanceof BadRequestException,
                                        stillFull -> full));
    }

    /** Requeues the dead letters of a run under the given names, and emits each. */
    public Flux<FailedElement> requeueTasks(Function<FailedElement, String> newName) {
        return requeueEach(REQUESTS_AT_ONCE, element -> {
            CreateSpec spec =
                    CreateSpec.of(queue.ready().child(newName.apply(element)).value());
            return asClosedAs(element, spec.data(element.data()))
                    .flatMap(task -> remove(element, multi -> multi.create(task)));
        });
    }

    /** The service stores reasons regardless of a quota, so they may take the room that a retry needs. */
    public Mono<Void> deleteReasons() {
        return names().flatMap(
                        names -> deleteEach(names.stream().map(this::reasonOf).toList()));
    }

    private Flux<FailedElement> requeueEach(int concurrency, Function<FailedElement, Mono<Boolean>> requeue) {
        return Flux.defer(() -> {
            Mono<Void> makeRoom = deleteReasons().cache();
            return list().flatMap(
                            element -> requeue.apply(element)
                                    .onErrorResume(QuotaWait::isExceeded, full -> makeRoom.then(requeue.apply(element)))
                                    .filter(existed -> existed)
                                    .map(existed -> element),
                            concurrency);
        });
    }

    /**
     * If the elements alone had filled the quota, the directories that the service has added since then leave no room to move even one.
     * The service creates them again when it needs them, but the directory of the dead letters can only go with all of those.
     */
    private Flux<FailedElement> requeueAtOnce() {
        AtomicLong bytes = new AtomicLong();
        MultiBuilder multi = client.multi();
        List<CreateSpec> ready = new ArrayList<>();
        return deleteEach(List.of(queue.consumers(), queue.starts()))
                .thenMany(list())
                .take(MOVED_AT_ONCE_MAX)
                .takeWhile(element -> {
                    byte[] data = element.data();
                    return bytes.addAndGet(data == null ? 0 : data.length) <= BYTES_AT_ONCE_MAX;
                })
                .concatMap(element -> numbered(element).doOnNext(ready::add).thenReturn(element))
                .doOnNext(element -> multi.delete(pathOf(element), Operation.ANY_VERSION))
                .collectList()
                .flatMapMany(all -> {
                    multi.delete(queue.failed().value(), Operation.ANY_VERSION);
                    ready.forEach(multi::create);
                    return multi.run().flatMapIterable(moved -> all);
                });
    }

    private Mono<Void> deleteEach(List<ZnodePath> paths) {
        return Flux.fromIterable(paths)
                .flatMap(
                        path -> client.raw().delete(path.value()).onErrorComplete(RefusedException.class),
                        REQUESTS_AT_ONCE)
                .then();
    }

    /** Emits the spec of a ready element that sorts last among those of its priority. */
    private Mono<CreateSpec> numbered(FailedElement element) {
        ZnodeHandle ready = client.at(queue.ready().value());
        String path = queue.ready()
                .child(ElementName.prefix(ElementName.priority(element.name())))
                .value();
        return ready.stat()
                .filter(QueueLayout::needsLongNumbers)
                // A failure to mark the directory is ignored, because the next put marks it.
                .delayUntil(stat -> stat.dataLength() == 0
                        ? ready.set(QueueLayout.LONG_NUMBERS).onErrorComplete()
                        : Mono.empty())
                .map(stat ->
                        CreateSpec.of(path + QueueLayout.LONG_NUMBER_PREFIX).withLongNumber())
                .defaultIfEmpty(CreateSpec.of(path))
                .map(spec -> spec.mode(CreateMode.PERSISTENT_SEQUENTIAL).data(element.data()))
                .flatMap(spec -> asClosedAs(element, spec));
    }

    /** A requeued element keeps its ACL if inheriting the directory's would give it more readers. */
    private Mono<CreateSpec> asClosedAs(FailedElement element, CreateSpec spec) {
        return client.raw()
                .acl(pathOf(element))
                .filter(own -> !AccessRules.isWorldReadable(own.acl()))
                .map(own -> Acls.explicit(own.acl()))
                .filterWhen(own -> client.raw()
                        .acl(queue.ready().value())
                        .map(ready -> !Acls.isWithin(readers(Acls.explicit(ready.acl())), readers(own))))
                .flatMap(own -> Acls.isMasked(own)
                        ? Mono.error(
                                new RefusedException(
                                        ServerReply.Refused.at(
                                                client.lastSeen(),
                                                ErrorCode.NO_AUTH,
                                                pathOf(element),
                                                pathOf(element)
                                                        + " has fewer readers than its queue, and keeping its ACL needs the ADMIN permission on it")))
                        : Mono.just(spec.acl(own)))
                .onErrorComplete(NoNodeException.class)
                .defaultIfEmpty(spec);
    }

    /** Masks all hashes, because this client may see those of only one of two ACLs. */
    private static List<Acl> readers(List<Acl> acl) {
        return acl.stream()
                .map(entry ->
                        new Acl(entry.permissions() & Acl.READ, entry.identity().withoutSecret()))
                .toList();
    }

    private Mono<Boolean> remove(FailedElement element, UnaryOperator<MultiBuilder> more) {
        String path = pathOf(element);
        Function<MultiBuilder, Mono<Boolean>> finish = multi ->
                more.apply(multi.delete(path, Operation.ANY_VERSION)).run().thenReturn(true);
        return Mono.defer(() -> finish.apply(
                        client.multi().delete(reasonOf(element.name()).value(), Operation.ANY_VERSION)))
                .onErrorResume(
                        failure -> failure instanceof NoNodeException missing
                                && Objects.equals(missing.failedOperation(), 0),
                        noReason -> finish.apply(client.multi()))
                .onErrorReturn(NoNodeException.class, false);
    }

    private String pathOf(FailedElement element) {
        return queue.failed().child(element.name()).value();
    }

    private ZnodePath reasonOf(String name) {
        return QueueLayout.reason(queue.failed().child(name));
    }
}
