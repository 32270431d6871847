package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import reactor.core.publisher.Mono;

/**
 * Creates lock directories (the parents of lock nodes), and deletes them once they are unused. They are not container
 * znodes, because an application may store data at the path that it locks, and the service would delete that data along
 * with an empty container.
 *
 * <p>Only temporary directories are deleted. To mark a directory as temporary, one transaction both creates it and sets
 * its data, so its version is 1 and its mzxid equals its czxid. Any later change to its data or ACL makes the directory
 * permanent.
 */
final class LockDirectories {
    private static final int TEMPORARY_VERSION = 1;

    private LockDirectories() {}

    /** Creates the directory and its missing parents. A top-level parent, such as {@code /locks}, is permanent. */
    static Mono<Stat> ensure(FluxkeeperClient client, ZnodePath directory) {
        return Directories.ensure(client, directory, path -> {
            ZnodePath parent = path.parent();
            return parent == null || parent.isRoot() && !path.equals(directory)
                    ? client.at(path.value()).create(null).map(Znode::stat)
                    : client.multi()
                            .create(path.value(), null, CreateMode.PERSISTENT)
                            .set(path.value(), null, 0)
                            .run()
                            .map(created -> created.stat(1));
        });
    }

    static boolean isTemporary(Stat stat) {
        return stat.version() == TEMPORARY_VERSION
                && stat.mzxid().equals(stat.czxid())
                && stat.dataLength() == 0
                && stat.aversion() == 0;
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
        if (parent == null || !isTemporary(stat) || stat.numChildren() > 0) {
            return Mono.empty();
        }
        return client.when(Condition.czxid(path.value(), stat.czxid()))
                .then(multi -> multi.delete(path.value(), TEMPORARY_VERSION))
                .run()
                .then(client.at(parent.value()).stat())
                .flatMap(above -> deleteUpwards(client, parent, above));
    }
}
