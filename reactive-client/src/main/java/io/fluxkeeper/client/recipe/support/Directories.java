package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Creates the persistent parent znodes that recipes need. */
public final class Directories {
    private Directories() {}

    /** Creates the znode and any missing ancestors, and emits the znode's stat. */
    public static Mono<Stat> ensure(FluxkeeperClient client, ZnodePath path) {
        return ensure(
                client, path, missing -> client.at(missing.value()).create(null).map(Znode::stat));
    }

    /**
     * Like {@link #ensure(FluxkeeperClient, ZnodePath)}, but creates each missing znode with the given function.
     *
     * @param creation creates one znode
     */
    public static Mono<Stat> ensure(FluxkeeperClient client, ZnodePath path, Function<ZnodePath, Mono<Stat>> creation) {
        return client.at(path.value()).stat().switchIfEmpty(Mono.defer(() -> create(client, path, creation)));
    }

    private static Mono<Stat> create(
            FluxkeeperClient client, ZnodePath path, Function<ZnodePath, Mono<Stat>> creation) {
        return creation.apply(path)
                .onErrorResume(
                        failure -> failure instanceof NodeExistsException || failure instanceof OutcomeUnknownException,
                        mayExist -> ensure(client, path, creation))
                .onErrorResume(NoNodeException.class, orphan -> {
                    ZnodePath parent = path.parent();
                    return parent == null
                            ? Mono.error(orphan)
                            : ensure(client, parent, creation).then(Mono.defer(() -> create(client, path, creation)));
                });
    }
}
