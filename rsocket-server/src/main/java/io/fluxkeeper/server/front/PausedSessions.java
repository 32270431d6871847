package io.fluxkeeper.server.front;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Renews a connection's sessions while the peer does not read the connection, and so cannot see the client's heartbeats.
 * Confined to the connection's event loop.
 */
public final class PausedSessions {
    /**
     * How long one request may be left unread. The connection is then closed, because its client may be dead. A living
     * client has a whole session timeout to reconnect.
     */
    static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    /** The connection's reading side. */
    public interface Reading {
        /** Whether the peer has stopped reading, for any reason. */
        boolean isPaused();

        /** Whether the reason is one that the client cannot help. */
        default boolean isPausedByPeer() {
            return isPaused();
        }

        /** The time between two renewals; a small part of the session timeout. */
        Duration renewalInterval();

        void renewSessions();
    }

    private final FrontConnection connection;
    private final Reading reading;
    private final LimitLog log;
    private boolean scheduled;
    private long requests;

    /** The sum of the pauses since a request was last read. */
    private Duration paused = Duration.ZERO;

    public PausedSessions(FrontConnection connection, Reading reading, LimitLog log) {
        this.connection = connection;
        this.reading = reading;
        this.log = log;
    }

    /** Call whenever reading is paused. */
    public void onPause() {
        if (!scheduled) {
            scheduled = true;
            noteRequests();
            Duration interval = reading.renewalInterval();
            Future<?> _ = connection
                    .channel()
                    .eventLoop()
                    .schedule(() -> check(interval), interval.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** Returns whether a request was read since the last call. A request renews the session itself. */
    private boolean noteRequests() {
        long before = requests;
        requests = connection.requests();
        if (requests != before) {
            paused = Duration.ZERO;
        }
        return requests != before;
    }

    private void check(Duration interval) {
        scheduled = false;
        if (!connection.channel().isActive() || !reading.isPaused()) {
            return;
        }
        if (!noteRequests() && reading.isPausedByPeer()) {
            reading.renewSessions();
            paused = paused.plus(interval);
        }
        if (paused.compareTo(PAUSE_MAX) < 0) {
            onPause();
        } else {
            String why = "this peer has been too busy to read the client's next request for " + PAUSE_MAX.toSeconds()
                    + " s. Spread the clients over more peers, or give this peer a larger heap";
            log.closedConnection(connection.channel().remoteAddress(), why);
            connection.close(why);
        }
    }
}
