package io.fluxkeeper.client.session;

import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * Sends heartbeats and tracks the session's lease. The lease starts when the last acknowledged heartbeat was sent. The
 * service received that heartbeat later, so the session cannot expire before the lease ends. If the peer acknowledges
 * no heartbeat for two thirds of the session timeout, the client fails over, which leaves a third to reach another
 * peer. Confined to the client's event loop, except {@link #leaseLeft} and {@link #timeout}.
 */
final class Heartbeats {
    /** Heartbeats per session timeout. */
    private static final int PER_TIMEOUT = 3;

    private final CallHost host;

    private @Nullable Link link;
    private @Nullable Disposable next;

    /** The timeout granted to the most recent session; initially 0. Read on any thread. */
    private volatile long timeoutNanos;

    /** The current session's lease; null if there is no session. Read on any thread. */
    private volatile @Nullable Lease lease;

    /** Whether the client is closing or has terminated. Read on any thread. */
    private volatile boolean ended;

    /** The lease of one session, counted from when the last acknowledged heartbeat was sent. */
    private record Lease(SessionId session, long fromNanos) {}

    Heartbeats(CallHost host) {
        this.host = host;
    }

    /** Starts the lease at {@code sentNanos}, because the request that attached the session counts as a heartbeat. */
    void attached(Link attachedLink, SessionId session, Duration timeout, long sentNanos) {
        link = attachedLink;
        timeoutNanos = timeout.toNanos();
        lease = new Lease(session, sentNanos);
        schedule();
    }

    void detached() {
        link = null;
        if (next != null) {
            next.dispose();
            next = null;
        }
    }

    /** Sets the lease to zero, because the session is about to be closed. */
    void endLease() {
        ended = true;
    }

    /** Stops heartbeats and ends the lease, until a session is attached again. */
    void expired() {
        detached();
        lease = null;
    }

    /** Stops heartbeats permanently. */
    void stop() {
        endLease();
        detached();
    }

    /**
     * The remaining lease; zero once it has run out or the session is closing. Thread-safe.
     *
     * @param boundSession the session to ask about, or null for the current session. If the given session is not the
     *     current one, the result is zero
     */
    Duration leaseLeft(@Nullable SessionId boundSession) {
        Lease now = lease;
        if (ended || now == null || boundSession != null && !boundSession.equals(now.session)) {
            return Duration.ZERO;
        }
        long left = timeoutNanos - (host.loop().nanos() - now.fromNanos);
        return Duration.ofNanos(Math.max(0, left));
    }

    /** The timeout of the current or last session; initially zero. Thread-safe. */
    Duration timeout() {
        return Duration.ofNanos(timeoutNanos);
    }

    /** The current session; null if there is none or it is closing. Thread-safe. */
    @Nullable SessionId session() {
        Lease now = lease;
        return ended || now == null ? null : now.session;
    }

    private void schedule() {
        next = host.loop().after(Duration.ofNanos(timeoutNanos / PER_TIMEOUT), this::sendHeartbeat);
    }

    private void sendHeartbeat() {
        Link current = link;
        SessionId session = host.session();
        Lease confirmed = lease;
        if (current == null || session == null || confirmed == null) {
            return;
        }
        long now = host.loop().nanos();
        if (now - confirmed.fromNanos >= timeoutNanos / PER_TIMEOUT * 2) {
            host.failOver("the peer stopped acknowledging heartbeats");
            return;
        }
        schedule();
        current.request(
                Routes.SESSION_HEARTBEAT, new ClientRequest.Heartbeat(session), 0, new Sent(current, session, now));
    }

    private final class Sent implements ReplyHandler<ServerReply.HeartbeatCounted> {
        private final Link sentOn;
        private final SessionId session;
        private final long sentNanos;

        Sent(Link sentOn, SessionId session, long sentNanos) {
            this.sentOn = sentOn;
            this.session = session;
            this.sentNanos = sentNanos;
        }

        @Override
        public void onReply(ServerReply.HeartbeatCounted counted, int attempt) {
            host.seen(counted.zxid());
            host.progress();
            Lease before = lease;
            if (before != null && before.session.equals(session) && sentNanos - before.fromNanos > 0) {
                lease = new Lease(session, sentNanos);
            }
        }

        /**
         * Handles a rejected heartbeat. Errors about the session or the peer cause session expiry or a failover. Other
         * errors, such as TOO_BUSY, are ignored, because the next heartbeat may succeed.
         */
        @Override
        public void onRefused(ServerReply.Refused refused, int attempt) {
            host.seen(refused.zxid());
            if (sentOn == link) {
                host.handleSessionError(refused);
            }
        }

        @Override
        public void onLost(Throwable cause, int attempt) {
            // the session detects the closed connection itself
        }
    }
}
