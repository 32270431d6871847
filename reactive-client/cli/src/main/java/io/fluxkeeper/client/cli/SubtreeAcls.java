package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the ACLs of a subtree, and of a path's ancestors. Znodes that change meanwhile may be missed. */
final class SubtreeAcls {
    /** Stands for an ACL that this client may not read. It counts as masked, and grants what no other ACL does. */
    static final List<Acl> UNREADABLE = List.of(new Acl(Acl.ALL, new Identity("digest", ":x")));

    private static final int READS_AT_ONCE = 32;

    record Found(ZnodePath path, List<Acl> acl, boolean hasChildren) {}

    private SubtreeAcls() {}

    /**
     * Emits a znode and its descendants other than reserved znodes, parents first. A znode whose children this client may not list comes a
     * second time, as {@link #UNREADABLE}.
     */
    static Flux<Found> walk(FluxkeeperClient client, ZnodePath top) {
        return read(client, top).expandDeep(found -> found.hasChildren ? children(client, found.path) : Flux.empty());
    }

    /** Emits the ACL of a znode, or of its nearest existing ancestor. */
    static Mono<List<Acl>> nearest(FluxkeeperClient client, @Nullable ZnodePath path) {
        return path == null
                ? Mono.just(UNREADABLE) // the ancestor is outside the client's root
                : read(client, path).map(Found::acl).switchIfEmpty(Mono.defer(() -> nearest(client, path.parent())));
    }

    private static Flux<Found> children(FluxkeeperClient client, ZnodePath parent) {
        return client.raw()
                .childNames(ChildrenSpec.of(parent.value()))
                .map(parent::child)
                .filter(child -> !ReservedZnodes.contain(client.root(), child))
                .flatMapSequential(child -> read(client, child), READS_AT_ONCE)
                .onErrorComplete(NoNodeException.class)
                .onErrorReturn(Failures::isDenial, new Found(parent, UNREADABLE, false));
    }

    private static Mono<Found> read(FluxkeeperClient client, ZnodePath path) {
        return client.raw()
                .acl(path.value())
                .map(access -> new Found(
                        path, Acls.explicit(access.acl()), access.stat().numChildren() > 0))
                .onErrorComplete(NoNodeException.class)
                .onErrorReturn(Failures::isDenial, new Found(path, UNREADABLE, false));
    }
}
