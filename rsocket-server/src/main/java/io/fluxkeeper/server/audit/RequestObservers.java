package io.fluxkeeper.server.audit;

import io.fluxkeeper.server.loop.Delays;
import io.fluxkeeper.server.loop.PeerMeters;
import io.micrometer.observation.ObservationRegistry;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The observers of client requests: the audit log, the slow request log, and tracing.
 *
 * @param observations the registry of the embedding application, or null
 */
public record RequestObservers(
        AuditLog audit, SlowRequests slow, @Nullable ObservationRegistry observations) {
    /** No observers. */
    public static final RequestObservers NONE = new RequestObservers(AuditLog.OFF, SlowRequests.OFF, null);

    /** Creates the observers. The caller must stop them. */
    public static RequestObservers of(
            AuditSettings settings, Delays delays, PeerMeters meters, @Nullable ObservationRegistry observations) {
        AuditLog audit = AuditLog.of(settings, meters);
        return new RequestObservers(
                audit, SlowRequests.of(settings.slowAfter(), audit.thread(), delays, meters), observations);
    }

    /**
     * Stops the log thread after it has written the queued log lines. The returned future completes even if the disk
     * hangs.
     */
    public CompletableFuture<Void> stop() {
        return audit.thread().stop();
    }
}
