package io.fluxkeeper.server.audit;

import java.time.Duration;

/**
 * The settings of the audit log and the slow request log.
 *
 * @param on whether the audit log is enabled
 * @param json whether its lines are JSON instead of plain text
 * @param slowAfter the latency above which a request is logged as slow; zero disables this
 */
public record AuditSettings(boolean on, boolean json, Duration slowAfter) {
    /** Disables both logs. */
    public static final AuditSettings OFF = new AuditSettings(false, false, Duration.ZERO);
}
