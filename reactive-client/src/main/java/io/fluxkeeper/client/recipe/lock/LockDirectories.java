package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockDirectory;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import reactor.core.publisher.Mono;

/** Creates and deletes a {@link LockDirectory} with ordinary writes, for {@link AssembledLock}. */
final class LockDirectories {

    private LockDirectories() {}

    /** Creates the directory and its missing parents. A top-level parent, such as {@code /locks}, is permanent. */
    static Mono<Stat> ensure(FluxkeeperClient session, ZnodePath directory) {
        FluxkeeperClient client = ClientInternals.forRecipe(session, directory);
        return Directories.ensure(
                client,
                directory,
                path -> !LockDirectory.startsTemporary(path.value(), directory)
                        ? client.at(path.value()).create(null).map(Znode::stat)
                        : client.multi()
                                .create(path.value(), null, CreateMode.PERSISTENT)
                                .set(path.value(), null, 0)
                                .run()
                                .map(created -> created.stat(1)));
    }

    /**
     * Deletes a temporary lock directory if it is empty and its list of children has not changed since the zxid
     * {@code released}. Then deletes any temporary ancestors that have become empty. Ignores failures.
     */
    static Mono<Void> deleteIfUnusedSince(FluxkeeperClient client, ZnodePath directory, Zxid released) {
        return client.at(directory.value())
                .stat()
                .filter(stat -> !stat.pzxid().isAfter(released))
                .flatMap(stat -> deleteUpwards(client, directory, stat))
                .onErrorComplete(FluxkeeperException.class);
    }

    private static Mono<Void> deleteUpwards(FluxkeeperClient client, ZnodePath path, Stat stat) {
        ZnodePath parent = path.parent();
        if (parent == null || !LockDirectory.isTemporary(stat) || stat.numChildren() > 0) {
            return Mono.empty();
        }
        return client.when(Condition.czxid(path.value(), stat.czxid()))
                .then(multi -> multi.delete(path.value(), LockDirectory.TEMPORARY_VERSION))
                .run()
                .then(client.at(parent.value()).stat())
                .flatMap(above -> deleteUpwards(client, parent, above));
    }
}
