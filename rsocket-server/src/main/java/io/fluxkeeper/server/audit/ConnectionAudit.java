package io.fluxkeeper.server.audit;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * Audits one connection's requests. Reserves memory for the audit lines of each request in flight, and records every
 * request's outcome, even if the connection closes first. Each protocol has a subclass that translates its requests
 * into audit lines. Confined to the connection's event loop.
 *
 * @param <R> the protocol's pending request, which is compared by identity
 */
public abstract class ConnectionAudit<R> {
    private static final ServerReply UNKNOWN = ServerReply.Refused.of(
            Zxid.ZERO, ErrorCode.OUTCOME_UNKNOWN, "the connection closed before the response was sent");

    protected final AuditTrail trail;

    private final IdentityHashMap<R, Reservation<R>> inFlight = new IdentityHashMap<>();
    private long nextSequence;

    private record Reservation<T>(T request, long sequence, long bytes) {}

    protected ConnectionAudit(AuditTrail trail) {
        this.trail = trail;
    }

    /** Called when the request is submitted to the replica. */
    public final void submitted(R request) {
        if (isAudited(request)) {
            long bytes = lineBytes(request);
            trail.reserve(bytes);
            inFlight.put(request, new Reservation<>(request, nextSequence++, bytes));
        }
    }

    /**
     * Records a request's outcome. The request need not be in flight: it may have been rejected before it was
     * submitted, or its response may have arrived after {@link #closed}.
     */
    public final void answered(R request, ServerReply reply) {
        if (isAudited(request)) {
            Reservation<R> reservation = inFlight.remove(request);
            if (reservation != null) {
                trail.release(reservation.bytes());
            }
            recordOutcome(request, reply);
        }
    }

    /** Records an unknown outcome for the requests that the replica may have executed but will not answer. */
    public void closed() {
        List<R> dropped = inFlight.values().stream()
                .sorted(Comparator.comparingLong(Reservation::sequence))
                .map(Reservation::request)
                .filter(request -> !isAnsweredAfterClose(request))
                .toList();
        dropped.forEach(request -> answered(request, UNKNOWN));
    }

    protected abstract boolean isAudited(R request);

    /** The memory to reserve for the request's lines; see {@link AuditTrail#lineBytes}. */
    protected abstract long lineBytes(R request);

    /** Whether the replica answers the request even if its connection has closed. */
    protected abstract boolean isAnsweredAfterClose(R request);

    /** Writes the lines of an audited request to {@link #trail}. */
    protected abstract void recordOutcome(R request, ServerReply reply);
}
