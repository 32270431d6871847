package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.OtherHistoryException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.recipe.support.Outlasting;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Whether the znodes of a holder are still there. Somebody may delete them by hand, or restore a service that never had them:
 * then others get the lock although the session lives.
 */
final class Presence {
    private final FluxkeeperClient session;
    private final Place place;
    private final Set<ZnodePath> znodes;

    /** They were there then. */
    private volatile Zxid seen;

    private Presence(FluxkeeperClient session, Line line) {
        this.session = session;
        this.place = line.place();
        this.znodes = place.tickets().stream().map(place::pathOf).collect(Collectors.toCollection(LinkedHashSet::new));
        this.seen = line.seen();
    }

    /** Completes when one of them is gone. One watch for each path that is locked. */
    static Mono<Void> over(FluxkeeperClient session, List<Line> lines) {
        return Flux.fromIterable(lines)
                .flatMap(line -> new Presence(session, line).over().thenReturn(true), LockSpec.PLACES_MAX)
                .next()
                .then();
    }

    private Mono<Void> over() {
        return Mono.defer(this::mayBeOver)
                .then(Mono.defer(this::areAllThere))
                .retryWhen(Outlasting.of("the look at " + place.part().path()))
                .repeat()
                .takeWhile(all -> all)
                .then();
    }

    /** What was shown of a state counts, since nobody knows what lies before it; so does a history that never had them. */
    private Mono<Void> mayBeOver() {
        WatchSpec deletions = znodes.size() == 1
                ? WatchSpec.znode(place.pathOf(place.first()).value())
                : WatchSpec.children(place.part().path().value());
        return session.watch(deletions.only(EventType.DELETED).after(seen))
                .filter(event -> event instanceof TreeEvent.Exact
                        || event instanceof TreeEvent.Changed changed && znodes.contains(changed.path()))
                .next()
                .map(TreeEvent::zxid)
                .onErrorResume(OtherHistoryException.class, restored -> Mono.just(restored.zxid()))
                .doOnNext(zxid -> seen = zxid)
                .then();
    }

    private Mono<Boolean> areAllThere() {
        return Flux.fromIterable(znodes)
                .flatMap(znode -> session.exists(znode.value()))
                .count()
                .map(there -> there == znodes.size());
    }
}
