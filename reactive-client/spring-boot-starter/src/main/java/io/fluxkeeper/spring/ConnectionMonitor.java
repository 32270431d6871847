package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionState;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import reactor.core.Disposable;

/**
 * Tracks the client's connection state for logging, health and metrics. Updated on the client's event loop and read on
 * any thread.
 */
public final class ConnectionMonitor implements DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionMonitor.class);

    /** The client's connection state. */
    public enum State {
        /** The client has not reached a peer yet. */
        CONNECTING,
        CONNECTED,
        /** The client has lost its connection and is reconnecting. */
        SUSPENDED,
        /** The session has expired; the client opens a new one, unless it has a single session. */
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

    static State stateOf(SessionState session) {
        if (session.isLast()) {
            return session instanceof SessionState.Expired ? State.EXPIRED : State.CLOSED;
        }
        return session instanceof SessionState.Suspended ? State.SUSPENDED : State.CONNECTED;
    }

    /**
     * Records a state change, and counts disconnections and expirations. Only a successful connection is logged here,
     * because the client already logs connection failures.
     */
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

    /** Returns how long the session is still guaranteed to be alive; see {@link FluxkeeperClient#leaseLeft}. */
    public Duration leaseLeft() {
        return client.leaseLeft();
    }

    /** The number of times the client has disconnected from a peer. */
    public long disconnections() {
        return disconnections.get();
    }

    /** The number of sessions that have expired. */
    public long expirations() {
        return expirations.get();
    }

    @Override
    public void destroy() {
        following.dispose();
    }
}
