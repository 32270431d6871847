package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.Avoidance;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Makes and ends one claim with ordinary writes. Successive claims on an element have the same path, so each gets a
 * second ephemeral znode with a unique name. That znode is the fence, and every transaction that ends the claim deletes it.
 */
final class AssembledClaim implements Claim.Terms {
    /** The prefix of the second znode. */
    static final String GRANT = "grant-";

    private final FluxkeeperClient session;
    private final QueueLayout queue;
    private final String consumer;
    private final ZnodePath element;
    private final ZnodePath claim;
    private final ZnodePath grant;
    private volatile ServerReply.@Nullable Data read;

    AssembledClaim(FluxkeeperClient session, QueueLayout queue, String name, String consumer, long number) {
        this.session = session;
        this.queue = queue;
        this.consumer = consumer;
        this.element = queue.ready().child(name);
        this.claim = queue.claims().child(name);
        this.grant = queue.claims().child(GRANT + consumer + "-" + number);
    }

    /** Completes empty if the element is already claimed or no longer exists. */
    Mono<Claim> make(ClaimSource source) {
        return session.multi()
                .check(element.value(), Operation.ANY_VERSION)
                .create(claim.value(), ZnodeData.text(consumer), CreateMode.EPHEMERAL)
                .create(grant.value(), null, CreateMode.EPHEMERAL)
                .run()
                .onErrorComplete(
                        failure -> failure instanceof NodeExistsException || failure instanceof NoNodeException)
                .flatMap(made ->
                        session.raw().get(element.value()).flatMap(found -> started(source, made.zxid(), found)))
                .doOnError(failure -> OwnZnodes.inBackground(OwnZnodes.remove(session.raw()
                        .multi(List.of(delete(grant), delete(claim)))
                        .onErrorComplete(NoNodeException.class))));
    }

    /** Counts the start in the element's version, as the service does, unless the element is read-only. */
    private Mono<Claim> started(ClaimSource source, Zxid token, ServerReply.Data found) {
        read = found;
        String name = element.name();
        int version = found.stat().version();
        return session.multi()
                .addAll(checks())
                .set(element.value(), found.data(), version)
                .run()
                .onErrorComplete(Permissions::isDenied)
                .thenReturn(new Claim(
                        source,
                        new RecipeItem.Claimed(
                                token, name, token, ElementName.failures(name), version + 1, found.data()),
                        this));
    }

    @Override
    public List<Operation> checks() {
        return List.of(
                new Operation.Check(grant, Operation.ANY_VERSION), new Operation.Check(claim, Operation.ANY_VERSION));
    }

    /** Reads the claim first: an operator or an older client may have deleted it, and another consumer may have it now. */
    @Override
    public Mono<List<Operation>> ending(RecipeOperation.Finish finish) {
        Mono<?> prepared = finish.outcome() == RecipeOperation.Disposition.FAIL
                ? Directories.ensure(session, queue.failed())
                : Mono.empty();
        return session.at(claim.value())
                .stat()
                .filter(stat -> stat.czxid().equals(finish.token()))
                .flatMap(ours -> prepared.thenReturn(operations(finish)))
                .switchIfEmpty(session.raw()
                        .delete(grant.value())
                        .onErrorComplete(NoNodeException.class)
                        .then(Mono.empty()));
    }

    private List<Operation> operations(RecipeOperation.Finish finish) {
        ServerReply.Data found = Objects.requireNonNull(read);
        Zxid created = found.stat().czxid();
        List<Operation> outcome = switch (finish.outcome()) {
            case RELEASE -> List.of();
            case DONE -> List.of(delete(element));
            case RETRY ->
                List.of(
                        delete(element),
                        create(
                                queue.delayed()
                                        .child(ElementName.forRetry(
                                                finish, created, consumer, AssembledQueue.nowMillis())),
                                found.data()));
            case FAIL -> {
                ZnodePath failed =
                        queue.failed().child(ElementName.afterFailure(element.name(), created, Avoidance.NONE));
                yield List.of(
                        delete(element),
                        create(failed, found.data()),
                        create(QueueLayout.reason(failed), ZnodeData.text(String.valueOf(finish.reason()))));
            }
        };
        return Stream.concat(Stream.of(delete(grant), delete(claim)), outcome.stream())
                .toList();
    }

    private static Operation delete(ZnodePath path) {
        return new Operation.Delete(path, Operation.ANY_VERSION);
    }

    private static Operation create(ZnodePath path, byte @Nullable [] data) {
        return new Operation.Create(path.value(), data, CreateMode.PERSISTENT, null);
    }
}
