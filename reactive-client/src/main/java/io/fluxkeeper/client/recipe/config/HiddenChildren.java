package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.support.ObservedData;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tells a missing child of a setting from one that an ACL hides. An observation shows neither. Serves one subscription. */
final class HiddenChildren {
    private static final int READS_IN_FLIGHT_MAX = 32;

    private final FluxkeeperClient client;
    private final ZnodePath top;
    private final Type type;

    /** The znodes at or above which there has been an event since the last state. */
    private final Set<ZnodePath> touched = ConcurrentHashMap.newKeySet();

    private volatile Zxid observed = Zxid.ZERO;

    /** The znodes of the last state, and those that were still in doubt then. */
    private volatile Set<ZnodePath> known = Set.of();

    private record Finding(ZnodePath znode, boolean hidden) {}

    HiddenChildren(FluxkeeperClient client, ZnodePath top, Type type) {
        this.client = client;
        this.top = top;
        this.type = type;
    }

    void onEvent(TreeEvent event) {
        if (event instanceof TreeEvent.OfZnode znode) {
            if (znode.stat() == null) {
                touched.remove(znode.path());
            }
            for (ZnodePath at = znode.stat() == null ? znode.path().parent() : znode.path();
                    at != null && top.contains(at);
                    at = at.parent()) {
                touched.add(at);
            }
        }
        if (!(event instanceof TreeEvent.Reset)) {
            observed = event.zxid();
        }
    }

    /**
     * Adds {@link ObservedData#HIDDEN} for each unreadable child that is a field, or has been readable. Empty if such a child is
     * readable again, since another state then follows.
     */
    Mono<SortedMap<ZnodePath, byte[]>> mark(SortedMap<ZnodePath, byte[]> znodes) {
        Zxid asOf = observed;
        return Flux.fromIterable(known)
                .filter(znode -> znode.parent() != null && znodes.containsKey(znode.parent()))
                .concatWith(unseenFields(znodes))
                .filter(znode -> !znodes.containsKey(znode))
                .distinct()
                .flatMap(znode -> find(znode, asOf), READS_IN_FLIGHT_MAX)
                .collectList()
                .mapNotNull(findings -> {
                    SortedMap<ZnodePath, byte[]> marked = findings.isEmpty() ? znodes : new TreeMap<>(znodes);
                    findings.forEach(finding -> marked.put(finding.znode(), ObservedData.HIDDEN));
                    known = marked.keySet();
                    return findings.stream().allMatch(Finding::hidden) ? marked : null;
                });
    }

    /** Lists the changed objects that lack a field, because the creation of an unreadable znode causes no event. */
    private Flux<ZnodePath> unseenFields(SortedMap<ZnodePath, byte[]> znodes) {
        List<ZnodePath> changed =
                touched.stream().filter(znodes.keySet()::contains).sorted().toList();
        changed.forEach(touched::remove);
        return Flux.fromIterable(changed)
                .filter(znode -> SubtreeJson.lacksField(top, type, znode, znodes))
                .flatMap(
                        parent -> client.at(parent.value())
                                .childNames()
                                .onErrorComplete(
                                        failure -> failure instanceof NoNodeException || Permissions.isDenied(failure))
                                .retryWhen(Retries.of("a listing of " + parent))
                                .map(parent::child),
                        READS_IN_FLIGHT_MAX)
                .filter(znode -> SubtreeJson.isField(top, type, znode));
    }

    /** Empty if the znode did not exist at that zxid. An outage must not look like that, so the read is repeated. */
    private Mono<Finding> find(ZnodePath znode, Zxid asOf) {
        return client.raw()
                .exists(znode.value())
                .filter(stat -> !stat.czxid().isAfter(asOf))
                .map(_ -> new Finding(znode, false))
                .onErrorReturn(Permissions::isDenied, new Finding(znode, true))
                .retryWhen(Retries.of("a read of " + znode));
    }
}
