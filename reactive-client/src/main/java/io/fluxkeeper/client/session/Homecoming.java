package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.ClientLoop;
import java.time.Duration;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * Moves a client back to its preferred peer once that peer is serving again. Otherwise the clients of a restarted peer
 * would stay on the other peers forever. Each client prefers a random peer, which spreads the load. Confined to the
 * client's event loop.
 */
final class Homecoming {
    /**
     * Delay before probing the preferred peer. Jitter shortens it by up to half, so that clients do not all return at
     * once.
     */
    static final Duration PAUSE_MIN = Duration.ofMinutes(1);

    /**
     * Upper bound of the delay, which doubles whenever the client has to leave the preferred peer again soon after
     * returning.
     */
    private static final Duration PAUSE_MAX = Duration.ofHours(1);

    /** The session to move. */
    interface Traveller {
        /** @return false if the session cannot move right now */
        boolean goHome();
    }

    private final ClientLoop loop;
    private final ClientOptions options;
    private final Address home;
    private final Random random;
    private final Traveller traveller;

    private Duration pause = PAUSE_MIN;
    private @Nullable Disposable next;

    Homecoming(ClientLoop loop, ClientOptions options, Address home, Random random, Traveller traveller) {
        this.loop = loop;
        this.options = options;
        this.home = home;
        this.random = random;
        this.traveller = traveller;
    }

    void attached(Address peer) {
        stop();
        if (peer.equals(home)) {
            next = loop.after(pause, () -> pause = PAUSE_MIN);
        } else {
            lookLater();
        }
    }

    /** Stops probing until the next {@link #attached} call. */
    void stop() {
        if (next != null) {
            next.dispose();
            next = null;
        }
    }

    private void lookLater() {
        long nanos = pause.toNanos();
        next = loop.after(Duration.ofNanos(nanos - (long) (random.nextDouble() * nanos / 2)), this::look);
    }

    private void look() {
        next = StatusRequest.ask(options, options.connectTimeout(), loop.another(), home)
                .subscribe(peer -> loop.execute(() -> answered(peer)));
    }

    private void answered(PeerStatus peer) {
        if (next == null) {
            return; // stopped while the probe was in flight
        }
        boolean serves = peer.status() != null && peer.status().serving();
        if (serves && traveller.goHome()) {
            Duration longer = pause.multipliedBy(2);
            pause = longer.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : longer;
        } else {
            lookLater();
        }
    }
}
