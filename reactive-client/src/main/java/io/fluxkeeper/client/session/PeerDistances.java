package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.Addresses;
import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Link;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/**
 * Finds out which configured peers are clearly farther away than others, as in another zone, and puts them last. The
 * other peers keep their random order, so clients still spread over them. Confined to the client's event loop.
 */
final class PeerDistances {
    /** The delay before the first survey, which spares short-lived programs, and before a survey that confirms one. */
    static final Duration PAUSE_SHORT = Duration.ofSeconds(1);

    /**
     * A timing or survey without a final result is repeated after this time, which doubles up to {@link #PAUSE_MAX}.
     * Jitter shortens it by up to half, so that the clients of a busy peer do not all measure again at once.
     */
    static final Duration PAUSE_LONG = Duration.ofSeconds(30);

    private static final Duration PAUSE_MAX = Duration.ofHours(1);

    /** Receives the result of a survey that has changed the order of the addresses. */
    interface Listener {
        void onReordered(Address connected, boolean isFar);
    }

    private final ClientLoop loop;
    private final ClientOptions options;
    private final Addresses addresses;
    private final EnsembleGuard guard;
    private final Backoff pause;
    private final Listener listener;

    /** The timer or the survey in progress. */
    private Disposable work = Disposables.disposed();

    private @Nullable Link link;

    /** The far peers that the last survey found, if the next survey has yet to confirm them. */
    private @Nullable Set<Address> suspected;

    /** The peers whose distances are known. A name may come to stand for others. */
    private Set<Address> known = Set.of();

    PeerDistances(
            ClientLoop loop,
            ClientOptions options,
            Addresses addresses,
            EnsembleGuard guard,
            Random random,
            Listener listener) {
        this.loop = loop;
        this.options = options;
        this.addresses = addresses;
        this.guard = guard;
        this.pause = new Backoff(PAUSE_LONG, PAUSE_MAX, random);
        this.listener = listener;
    }

    void attached(Link attached) {
        stop();
        link = attached;
        List<Address> peers = addresses.configured();
        if (peers.size() > 1 && !known.containsAll(peers)) {
            timeAfter(PAUSE_SHORT, attached);
        }
    }

    /** Stops measuring until the next {@link #attached} call. */
    void stop() {
        link = null;
        suspected = null;
        work.dispose();
    }

    private void timeAfter(Duration delay, Link from) {
        work = loop.after(delay, () -> RoundTrips.measure(loop, from, own -> timed(from, own)));
    }

    private void startOverLater(Link from) {
        timeAfter(pause.next(), from);
    }

    /**
     * A survey costs every peer a connection, so it needs evidence of distance. A timing that fails or varies points to a
     * failover or to load instead. If all clients of a busy peer then surveyed and moved, they would keep the ensemble
     * overloaded.
     */
    private void timed(Link from, @Nullable RoundTrips own) {
        if (from != link || own != null && own.isNearby()) {
            return;
        }
        if (own != null && own.isSteady()) {
            survey(from);
        } else {
            startOverLater(from);
        }
    }

    /** The connected peer gets a new connection too, because the client's own requests would delay the samples. */
    private void survey(Link from) {
        Map<Address, RoundTrips> times = new ConcurrentHashMap<>();
        ClientLoop apart = loop.another();
        work = Flux.fromIterable(addresses.configured())
                .flatMap(address -> StatusRequest.query(
                        options,
                        options.connectTimeout(),
                        apart,
                        address,
                        guard.ifOwn(timing(apart, trips -> times.put(address, trips)))))
                .count()
                .subscribe(asked -> loop.execute(() -> surveyed(from, times)));
    }

    private static StatusRequest.FollowUp timing(ClientLoop loop, Consumer<RoundTrips> timed) {
        return (link, status, done) -> {
            if (!status.serving()) {
                done.run();
                return;
            }
            RoundTrips.measure(loop, link, trips -> {
                if (trips != null) {
                    timed.accept(trips);
                }
                done.run();
            });
        };
    }

    private void surveyed(Link from, Map<Address, RoundTrips> times) {
        if (from != link) {
            return;
        }
        Set<Address> far = farOnes(times);
        Set<Address> before = suspected;
        suspected = null;
        if (!far.isEmpty() && before == null) {
            suspected = far;
            work = loop.after(PAUSE_SHORT, () -> survey(from));
            return;
        }
        boolean confirmed = far.equals(before == null ? Set.of() : before);
        if (confirmed
                && times.keySet().containsAll(addresses.configured())
                && times.values().stream().allMatch(RoundTrips::isSteady)) {
            known = Set.copyOf(times.keySet());
        } else {
            startOverLater(from);
        }
        if (confirmed && !far.isEmpty()) {
            addresses.putLast(far, from.address());
            listener.onReordered(from.address(), far.contains(from.address()));
        }
    }

    private static Set<Address> farOnes(Map<Address, RoundTrips> times) {
        return times.entrySet().stream()
                .filter(peer -> times.values().stream().anyMatch(other -> other.isClearlyNearerThan(peer.getValue())))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
