package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.StarterThreads;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The data from which an import's properties are made. A znode that has become unusable keeps its last text, so that a wrong ACL
 * or a typo does not reset a running application to its defaults.
 *
 * @param kept the znodes whose text comes from an earlier version
 */
record ImportTexts(Map<ZnodePath, String> byPath, List<ZnodePath> kept) {
    static final ImportTexts NONE = new ImportTexts(Map.of(), List.of());

    private static final int READS_IN_FLIGHT_MAX = 32;

    Mono<ImportTexts> next(FluxkeeperClient client, ImportedPath imported, ZnodePath top, Subtree.Snapshot now) {
        Mono<ZnodePath> invalid = Mono.just(top)
                .filter(znode -> PropertyLayout.isNoLongerADocument(
                        imported, byPath.getOrDefault(znode, ""), now.texts().getOrDefault(znode, "")));
        return Flux.fromIterable(byPath.keySet())
                .filter(znode -> !now.texts().containsKey(znode))
                .flatMap(znode -> ifHidden(client, znode, now.zxid()), READS_IN_FLIGHT_MAX)
                .startWith(invalid)
                .collectSortedList()
                .map(unusable -> {
                    Map<ZnodePath, String> merged = new TreeMap<>(now.texts());
                    unusable.forEach(znode -> merged.put(znode, byPath.get(znode)));
                    return new ImportTexts(merged, unusable);
                })
                .subscribeOn(StarterThreads.SCHEDULER);
    }

    /** Emits a znode that a snapshot lacks only because of an ACL. An observation reports such a znode as deleted. */
    private static Mono<ZnodePath> ifHidden(FluxkeeperClient client, ZnodePath znode, Zxid snapshot) {
        return client.raw()
                .exists(znode.value())
                .filter(stat -> !stat.czxid().isAfter(snapshot))
                .filter(stat -> stat.dataLength() > 0 || stat.cversion() == 0) // a snapshot omits empty directories
                .map(stat -> znode)
                .onErrorReturn(Permissions::isDenied, znode);
    }
}
