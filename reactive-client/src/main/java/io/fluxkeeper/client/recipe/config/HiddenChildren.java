package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.support.ObservedData;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tells a deleted child of a setting from one that an ACL has hidden. An observation reports both as deleted. */
final class HiddenChildren {
    private static final int READS_IN_FLIGHT_MAX = 32;

    private final FluxkeeperClient client;
    private volatile SortedMap<ZnodePath, byte[]> last = Collections.emptySortedMap();

    HiddenChildren(FluxkeeperClient client) {
        this.client = client;
    }

    /** Adds {@link ObservedData#HIDDEN} for each child of the previous state that has become unreadable. */
    Mono<SortedMap<ZnodePath, byte[]>> mark(SortedMap<ZnodePath, byte[]> znodes) {
        List<ZnodePath> gone = last.keySet().stream()
                .filter(znode ->
                        !znodes.containsKey(znode) && znode.parent() != null && znodes.containsKey(znode.parent()))
                .toList();
        last = znodes;
        if (gone.isEmpty()) {
            return Mono.just(znodes);
        }
        return Flux.fromIterable(gone)
                .flatMap(this::ifHidden, READS_IN_FLIGHT_MAX)
                .<SortedMap<ZnodePath, byte[]>>collect(
                        () -> new TreeMap<>(znodes), (all, hidden) -> all.put(hidden, ObservedData.HIDDEN))
                .doOnNext(marked -> last = marked);
    }

    /** An outage must not turn a hidden child into a missing one, so the read is repeated until it is answered. */
    private Mono<ZnodePath> ifHidden(ZnodePath znode) {
        return client.raw()
                .exists(znode.value())
                .then(Mono.<ZnodePath>empty())
                .onErrorReturn(Permissions::isDenied, znode)
                .retryWhen(Retries.of("a read of " + znode));
    }
}
