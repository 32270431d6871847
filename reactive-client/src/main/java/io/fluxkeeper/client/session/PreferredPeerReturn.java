package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.Addresses;
import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.NameLookup;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Moves a client back to its preferred peer once that peer is serving again. Otherwise the clients of a restarted peer
 * would stay on the other peers forever. Each client prefers a random one of its nearest peers. Confined to the
 * client's event loop.
 */
final class PreferredPeerReturn {
    /**
     * Delay before probing the preferred peer. Jitter shortens it by up to half, so that clients do not all return at
     * once.
     */
    static final Duration PAUSE_MIN = Duration.ofMinutes(1);

    /**
     * The maximum delay before probing the preferred peer. The delay doubles each time the client returns to that peer.
     * The delay goes back to its minimum once the client has stayed connected there for as long as the current delay.
     */
    private static final Duration PAUSE_MAX = Duration.ofHours(1);

    /** Moves the session back to the preferred peer. */
    interface Migrator {
        /** Reconnects to the preferred peer. Returns false if the session cannot move right now. */
        boolean returnToPreferredPeer();
    }

    private final ClientLoop loop;
    private final ClientOptions options;
    private final Addresses addresses;
    private final NameLookup names;
    private final EnsembleGuard guard;
    private final Backoff pause;
    private final Migrator migrator;

    private final Disposable.Swap lookup = Disposables.swap();
    private @Nullable Disposable next;

    PreferredPeerReturn(
            ClientLoop loop,
            ClientOptions options,
            Addresses addresses,
            NameLookup names,
            EnsembleGuard guard,
            Random random,
            Migrator migrator) {
        this.loop = loop;
        this.options = options;
        this.addresses = addresses;
        this.names = names;
        this.guard = guard;
        this.pause = new Backoff(PAUSE_MIN, PAUSE_MAX, random);
        this.migrator = migrator;
    }

    void attached(Address peer) {
        stop();
        if (peer.equals(addresses.preferred())) {
            next = loop.after(pause.base(), pause::reset);
        } else {
            scheduleProbe(peer);
        }
    }

    /** Stops probing until the next {@link #attached} call. */
    void stop() {
        lookup.update(Disposables.disposed());
        if (next != null) {
            next.dispose();
            next = null;
        }
    }

    private void scheduleProbe(Address connected) {
        next = loop.after(pause.current(), () -> names.refresh(lookup, () -> probe(connected)));
    }

    private void probe(Address connected) {
        Address preferred = addresses.preferred();
        if (preferred == null || preferred.equals(connected)) { // the name has changed since the client connected
            attached(connected);
            return;
        }
        AtomicBoolean serves = new AtomicBoolean();
        StatusRequest.FollowUp check = guard.ifOwn((link, status, done) -> {
            serves.set(status.serving());
            done.run();
        });
        next = StatusRequest.query(options, options.connectTimeout(), loop.another(), preferred, check)
                .subscribe(peer -> loop.execute(() -> onProbeResult(connected, serves.get())));
    }

    private void onProbeResult(Address connected, boolean serves) {
        if (next == null) {
            return; // stopped while the probe was in flight
        }
        if (serves && migrator.returnToPreferredPeer()) {
            pause.lengthen();
        } else {
            scheduleProbe(connected);
        }
    }
}
