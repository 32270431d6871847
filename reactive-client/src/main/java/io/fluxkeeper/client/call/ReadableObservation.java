package io.fluxkeeper.client.call;

import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.protocol.EventType;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One subscription to an observation that fails if the observed znode is unreadable. The service shows an unreadable
 * znode as missing, so only a read can tell the two apart.
 */
public final class ReadableObservation {
    /** How often a missing znode is read, because the creation of an unreadable znode causes no event. */
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    /** Without a prefetch, the peer could send only three events per round trip, and a busy writer would outrun them. */
    private static final int PREFETCH = 256;

    private final ObserveSpec spec;
    private final Function<String, Mono<?>> exists;
    private final boolean confirmsDeletion;
    private volatile boolean visible;
    private volatile @Nullable Throwable denial;

    private ReadableObservation(ObserveSpec spec, Function<String, Mono<?>> exists, boolean confirmsDeletion) {
        this.confirmsDeletion = confirmsDeletion;
        this.spec = spec;
        this.exists = exists;
    }

    /** Observes with the two calls of one client, and restarts with a reset after a transient failure. */
    public static Flux<TreeEvent> of(
            ObserveSpec spec, Function<ObserveSpec, Flux<TreeEvent>> observe, Function<String, Mono<?>> exists) {
        return Flux.defer(() -> new ReadableObservation(spec, exists, false).events(observe.apply(spec)))
                .retryWhen(Retries.of("an observation of " + spec.path()));
    }

    /** Like {@link #of}, but does not restart, and emits a deletion of the observed znode only after the read. */
    public static Flux<TreeEvent> confirmed(
            ObserveSpec spec, Function<ObserveSpec, Flux<TreeEvent>> observe, Function<String, Mono<?>> exists) {
        return Flux.defer(() -> new ReadableObservation(spec, exists, true).events(observe.apply(spec)));
    }

    private Flux<TreeEvent> events(Flux<TreeEvent> observation) {
        // takeUntilOther would forward an error without cancelling the observation.
        Flux<Void> denied = Mono.delay(CHECK_INTERVAL)
                .flatMap(due -> check())
                .repeat()
                .doOnError(failure -> denial = failure)
                .onErrorComplete();
        return observation
                .concatMap(this::checked, PREFETCH)
                .takeUntilOther(denied)
                .concatWith(Mono.defer(() -> Mono.justOrEmpty(denial).flatMap(Mono::error)));
    }

    private Publisher<TreeEvent> checked(TreeEvent event) {
        if (event instanceof TreeEvent.Reset) {
            visible = false;
        } else if (event instanceof TreeEvent.Exact && !visible) {
            return check().thenReturn(event);
        } else if (event instanceof TreeEvent.OfZnode znode && znode.path().equals(spec.path())) {
            visible = !(event instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED);
            if (!visible && confirmsDeletion) {
                return check().thenReturn(event);
            } else if (!visible) {
                // A deletion may end an ownership, so it must not wait for the read.
                return Mono.just(event).concatWith(check().then(Mono.empty()));
            }
        }
        return Mono.just(event);
    }

    /** Fails only for a missing permission. The observation itself handles outages and the end of the client. */
    private Mono<Void> check() {
        return visible
                ? Mono.empty()
                : exists.apply(spec.path().value()).then().onErrorComplete(failure -> !Permissions.isDenied(failure));
    }
}
