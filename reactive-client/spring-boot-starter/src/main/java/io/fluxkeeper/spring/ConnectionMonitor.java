package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionState;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import reactor.core.Disposable;

/** Follows the client's connection, for the log, health and metrics. Written on the client's event loop, read on any thread. */
public final class ConnectionMonitor implements DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionMonitor.class);

    /** Where the client stands with the ensemble. */
    public enum State {
        /** It has not reached a peer yet. */
        CONNECTING,
        CONNECTED,
        /** It has lost its peer, and looks for another. */
        SUSPENDED,
        /** Its session has ended; a lasting client opens another. */
        EXPIRED,
        CLOSED
    }

    private final FluxkeeperClient client;
    private final AtomicLong disconnections = new AtomicLong();
    private final AtomicLong expirations = new AtomicLong();
    private final Disposable following;
    private volatile State state = State.CONNECTING;

    ConnectionMonitor(FluxkeeperClient client) {
        this.client = client;
        following = client.sessionStates()
                .map(ConnectionMonitor::stateOf)
                .distinctUntilChanged()
                .subscribe(this::enter);
    }

    private static State stateOf(SessionState session) {
        if (session.isLast()) {
            return session instanceof SessionState.Expired ? State.EXPIRED : State.CLOSED;
        }
        return session instanceof SessionState.Suspended ? State.SUSPENDED : State.CONNECTED;
    }

    /** The client itself logs what goes wrong. */
    private void enter(State next) {
        switch (next) {
            case CONNECTED -> LOG.info("Connected to Fluxkeeper");
            case SUSPENDED -> disconnections.incrementAndGet();
            case EXPIRED -> expirations.incrementAndGet();
            case CONNECTING, CLOSED -> {}
        }
        state = next;
    }

    public State state() {
        return state;
    }

    public boolean isConnected() {
        return state == State.CONNECTED;
    }

    /** See {@link FluxkeeperClient#leaseLeft}. */
    public Duration leaseLeft() {
        return client.leaseLeft();
    }

    /** How often the client has lost or left a peer. */
    public long disconnections() {
        return disconnections.get();
    }

    /** How many of its sessions have expired. */
    public long expirations() {
        return expirations.get();
    }

    @Override
    public void destroy() {
        following.dispose();
    }
}
