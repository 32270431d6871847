package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sets the ACL of every znode in a subtree. Children come before their parent, so that the new ACL cannot lock the walk out. Memory
 * use is bounded for each level of the tree.
 */
final class RecursiveSetAcl {
    /** The maximum number of writes in flight. */
    private static final int BATCH = 64;

    private final FluxkeeperClient client;
    private final ZnodePath top;
    private final @Nullable List<Acl> acl;
    private final AtomicLong changed = new AtomicLong();
    private volatile Zxid began = Zxid.ZERO;

    RecursiveSetAcl(FluxkeeperClient client, ZnodePath top, @Nullable List<Acl> acl) {
        this.client = client;
        this.top = top;
        this.acl = acl;
    }

    /** How many ACLs have been set so far. */
    long changed() {
        return changed.get();
    }

    /** Sets the ACLs, and emits a message for each znode that could not be changed or listed. */
    Flux<String> run() {
        return client.raw().sync().doOnNext(synced -> began = synced.zxid()).thenMany(walk(top));
    }

    private Flux<String> walk(ZnodePath parent) {
        return client.raw()
                .list(ChildrenSpec.of(parent.value()), false)
                .filter(child -> !ReservedZnodes.contain(client.root(), parent.child(child.name())))
                .buffer(BATCH)
                .concatMap(children -> visit(parent, children), 0)
                .onErrorResume(
                        RefusedException.class,
                        refused -> problem(parent, refused, "the descendants of " + parent + " were not changed"))
                .concatWith(set(parent));
    }

    private Flux<String> visit(ZnodePath parent, List<ListedChild> children) {
        Flux<ListedChild> all = Flux.fromIterable(children);
        return all.filter(RecursiveSetAcl::isLeaf)
                .flatMapSequential(leaf -> set(parent.child(leaf.name())), BATCH)
                .concatWith(
                        all.filter(child -> !isLeaf(child)).concatMap(child -> walk(parent.child(child.name())), 0));
    }

    private static boolean isLeaf(ListedChild child) {
        Stat stat = child.stat();
        return stat != null && stat.numChildren() == 0;
    }

    private Flux<String> set(ZnodePath path) {
        return Mono.defer(() -> client.raw().setAcl(path.value(), acl, Operation.ANY_VERSION))
                .doOnNext(done -> changed.incrementAndGet())
                .flatMapMany(done ->
                        done.stat().numChildren() > 0 && done.stat().pzxid().isAfter(began)
                                ? catchUp(path, done.zxid())
                                : Flux.empty())
                .onErrorResume(RefusedException.class, refused -> problem(path, refused, path + " was not changed"));
    }

    /** Visits the children that were created during the walk, too early to inherit the new ACL, such as a busy queue's elements. */
    private Flux<String> catchUp(ZnodePath parent, Zxid closed) {
        return client.raw()
                .list(ChildrenSpec.of(parent.value()), false)
                .filter(child -> child.stat() != null
                        && child.stat().aversion() == 0
                        && child.stat().czxid().isAfter(began)
                        && closed.isAfter(child.stat().czxid()))
                .buffer(BATCH)
                .concatMap(children -> visit(parent, children), 0)
                .onErrorResume(
                        RefusedException.class,
                        refused ->
                                problem(parent, refused, "new children of " + parent + " may not have been changed"));
    }

    /** Only a denial concerns a single znode. Any other failure, such as an invalid ACL, would repeat and so ends the walk. */
    private Mono<String> problem(ZnodePath path, RefusedException refused, String consequence) {
        if (refused.code() == ErrorCode.NO_AUTH) {
            return Mono.just(consequence + ": " + Failures.describe(refused));
        }
        return refused.code() == ErrorCode.NO_NODE && !path.equals(top) ? Mono.empty() : Mono.error(refused);
    }
}
