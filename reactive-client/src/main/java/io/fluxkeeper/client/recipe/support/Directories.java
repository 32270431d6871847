package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import reactor.core.publisher.Mono;

/** Creates the persistent parent znodes that recipes need. */
public final class Directories {
    private Directories() {}

    /** Creates the znode and any missing ancestors, and emits the znode's stat. */
    public static Mono<Stat> ensure(FluxkeeperClient client, ZnodePath path) {
        return client.at(path.value()).stat().switchIfEmpty(Mono.defer(() -> create(client, path)));
    }

    private static Mono<Stat> create(FluxkeeperClient client, ZnodePath path) {
        return client.at(path.value())
                .create(null)
                .map(Znode::stat)
                .onErrorResume(
                        failure -> failure instanceof NodeExistsException || failure instanceof OutcomeUnknownException,
                        mayExist -> ensure(client, path))
                .onErrorResume(NoNodeException.class, orphan -> {
                    ZnodePath parent = path.parent();
                    return parent == null
                            ? Mono.error(orphan)
                            : ensure(client, parent).then(Mono.defer(() -> create(client, path)));
                });
    }
}
