package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.support.ObservedData;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tells a missing child of a setting from one that an ACL hides. An observation shows neither. Serves one subscription. */
final class HiddenChildren {
    private static final int READS_IN_FLIGHT_MAX = 32;

    private final FluxkeeperClient client;
    private final Predicate<ZnodePath> isField;

    /** The number of children, hidden or not, of the znodes that have had an event since the last state. */
    private final Map<ZnodePath, Integer> childCounts = new ConcurrentHashMap<>();

    private volatile Zxid observed = Zxid.ZERO;

    /** The znodes of the last state, and those that were still in doubt then. */
    private volatile Set<ZnodePath> known = Set.of();

    private record Finding(ZnodePath znode, boolean hidden) {}

    /** @param isField whether a znode would fill a field of the setting's type */
    HiddenChildren(FluxkeeperClient client, Predicate<ZnodePath> isField) {
        this.client = client;
        this.isField = isField;
    }

    void onEvent(TreeEvent event) {
        if (event instanceof TreeEvent.OfZnode znode) {
            Stat stat = znode.stat();
            if (stat == null || stat.numChildren() == 0) {
                childCounts.remove(znode.path());
            } else {
                childCounts.put(znode.path(), stat.numChildren());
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

    /** Lists the znodes that have more children than the observation shows. */
    private Flux<ZnodePath> unseenFields(SortedMap<ZnodePath, byte[]> znodes) {
        Map<ZnodePath, Integer> unseen = new HashMap<>(childCounts);
        unseen.keySet().retainAll(znodes.keySet());
        if (unseen.isEmpty()) {
            return Flux.empty();
        }
        unseen.forEach(childCounts::remove);
        znodes.keySet()
                .forEach(znode -> unseen.computeIfPresent(znode.parent(), (_, count) -> count > 1 ? count - 1 : null));
        return Flux.fromIterable(unseen.keySet())
                .flatMap(
                        parent -> client.at(parent.value())
                                .childNames()
                                .onErrorComplete(
                                        failure -> failure instanceof NoNodeException || Permissions.isDenied(failure))
                                .retryWhen(Retries.of("a listing of " + parent))
                                .map(parent::child),
                        READS_IN_FLIGHT_MAX)
                .filter(isField);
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
