package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.QuotaUse;
import io.fluxkeeper.core.znode.ZnodePath;
import reactor.core.publisher.Mono;

/** Reads and writes the znodes of one quota, in the layout that ZooKeeper's command line uses. */
final class QuotaZnodes {
    private final FluxkeeperClient client;
    private final String path;
    private final String directory;
    private final String limits;
    private final String use;

    /** @throws IllegalArgumentException if that path cannot have a quota */
    QuotaZnodes(FluxkeeperClient client, ZnodePath path) {
        if (!QuotaPaths.canHaveQuota(path.value())) {
            throw new IllegalArgumentException(path + " cannot have a quota: / and /zookeeper do not support quotas");
        }
        this.client = client;
        this.path = path.value();
        this.directory = QuotaPaths.TOP + path;
        this.limits = QuotaPaths.limits(this.path);
        this.use = QuotaPaths.use(this.path);
    }

    /** Reads the quota's limits and usage; empty if no quota is set. */
    Mono<Quota> read() {
        return client.raw()
                .get(limits)
                .onErrorComplete(NoNodeException.class)
                .mapNotNull(reply -> QuotaLimits.parse(reply.data()))
                .flatMap(found -> client.raw()
                        .get(use)
                        .mapNotNull(reply -> QuotaUse.parse(reply.data()))
                        .map(usage -> new Quota(found, usage)));
    }

    Mono<Void> set(QuotaLimits wanted) {
        byte[] data = wanted.toBytes();
        Mono<Outcome> replace = client.multi()
                .check(path, Operation.ANY_VERSION)
                .set(limits, data, Operation.ANY_VERSION)
                .run();
        Mono<Outcome> create = client.multi()
                .check(path, Operation.ANY_VERSION)
                .create(limits, data, CreateMode.PERSISTENT)
                .run();
        return replace.onErrorResume(
                        NoNodeException.class,
                        missing -> isTargetMissing(missing)
                                ? Mono.error(missing)
                                : MissingZnodes.create(client, ZnodePath.of(directory))
                                        .then(create)
                                        .onErrorResume(NodeExistsException.class, raced -> replace))
                .then(client.raw().create(use, QuotaUse.NOTHING.toBytes()).onErrorComplete(NodeExistsException.class))
                .then();
    }

    /**
     * Whether the multi failed at operation 0, which checks that the quota's target znode exists. If false, the missing
     * znode is the one that stores the quota's limits.
     */
    private static boolean isTargetMissing(NoNodeException missing) {
        return Integer.valueOf(0).equals(missing.failedOperation());
    }

    /** Deletes the quota znodes, and then any of their ancestors that have become empty. */
    Mono<Void> delete() {
        return client.raw()
                .delete(limits)
                .then(client.raw().delete(use).onErrorComplete(NoNodeException.class))
                .then(prune(directory));
    }

    private Mono<Void> prune(String znode) {
        return znode.equals(QuotaPaths.TOP)
                ? Mono.empty()
                : client.raw()
                        .delete(znode)
                        .then(Mono.defer(() -> prune(parentOf(znode))))
                        .onErrorComplete(RefusedException.class);
    }

    private static String parentOf(String znode) {
        return znode.substring(0, znode.lastIndexOf('/'));
    }
}
