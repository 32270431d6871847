package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.support.Fallback;
import io.fluxkeeper.client.support.FeatureSupport;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.RecipeRequest;
import java.util.List;
import java.util.Objects;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps rejected try-locks out of the wait queue, where they would cause the rejection of the next callers indefinitely. The
 * service does that from semantics version 8 on. On an older ensemble, a caller joins the queue only after it has seen the lock free.
 */
final class TryLocks {
    /** The number of children that the check reads. Contenders beyond them are found by joining the queue. */
    private static final int CHILDREN_MAX = 1_000;

    private TryLocks() {}

    static FeatureSupport of(FluxkeeperClient client) {
        return Fallback.features(client).tryLocks();
    }

    /** Emits whether a new contender would have to wait. */
    static Mono<Boolean> isBusy(FluxkeeperClient client, LockSpec spec) {
        return Flux.fromIterable(spec.parts())
                .flatMap(lock -> client.raw()
                        .children(lock.path().value(), null, CHILDREN_MAX, Freshness.linearizable())
                        .onErrorComplete(NoNodeException.class)
                        .flatMapIterable(page -> blocking(lock, page.names()))
                        .next()
                        // A copy of a subtree can contain persistent znodes with the names of lock nodes.
                        .filterWhen(node -> client.raw()
                                .exists(lock.path().child(node.name()).value())
                                .map(stat -> !stat.ephemeralOwner().equals(SessionId.NONE))
                                .onErrorReturn(Permissions::isDenied, false)
                                .defaultIfEmpty(true)))
                .hasElements();
    }

    private static List<LockNodeName> blocking(RecipeRequest.Target lock, List<String> children) {
        List<LockNodeName> ahead =
                children.stream().map(LockNodeName::of).filter(Objects::nonNull).toList();
        return ahead.stream()
                .filter(node -> lock.kind() == LockKind.SHARED
                        ? node.kind() != LockKind.SHARED
                        : ahead.size() + lock.permits() > Math.min(lock.permitsMax(), node.permitLimit()))
                .toList();
    }
}
