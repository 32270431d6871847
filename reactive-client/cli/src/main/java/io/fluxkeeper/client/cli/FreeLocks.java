package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.inspect.LockReader;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import reactor.core.publisher.Mono;

/** Tells a mistyped path from a free lock, whose znode is deleted together with its last contender. */
final class FreeLocks {
    private FreeLocks() {}

    /** Whether a missing znode may be a free lock, which it is unless the ensemble shows in time that it never existed. */
    static Mono<Boolean> mayInclude(FluxkeeperClient client, ZnodePath path, Duration timeout) {
        ZnodePath lasting = LockReader.lastingAncestor(client.root().resolve(path));
        if (!client.root().contains(lasting)) {
            return Mono.just(true);
        }
        String ancestor = client.root().isRoot() ? lasting.value() : "/";
        return client.raw()
                .exists(ancestor)
                .filter(stat -> stat.pzxid().isAfter(stat.czxid()))
                // A watch from the first transaction begins with a reset if the history is no longer complete.
                .flatMap(
                        hadChildren -> client.watch(WatchSpec.children(ancestor).from(ChangePosition.after(Zxid.ZERO)))
                                .next())
                .flatMap(first -> first instanceof TreeEvent.Reset
                        ? Mono.just(true)
                        : client.at(path.value())
                                .history(null, 1)
                                .map(history -> !history.revisions().isEmpty()))
                .defaultIfEmpty(false)
                .timeout(timeout, Mono.just(true))
                .onErrorReturn(FluxkeeperException.class, true);
    }
}
