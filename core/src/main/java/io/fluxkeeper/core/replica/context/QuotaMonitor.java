package io.fluxkeeper.core.replica.context;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LogSanitizer;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.tree.Quotas;
import io.fluxkeeper.core.znode.QuotaUse;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, logs a warning when a soft quota is exceeded or a hard quota rejects writes. Warnings are rate-limited
 * per quota.
 */
public final class QuotaMonitor implements ReplicaProcessor {
    /** The interval between repeated warnings about the same quota. */
    static final int REPEAT_MILLIS = 600_000;

    /** The most warnings to log per repeat interval. The metric for exceeded quotas is not subject to this limit. */
    static final int WARNINGS_MAX = 100;

    private static final int SCAN_INTERVAL_MILLIS = 1_000;
    private static final int LOGGED_CHARACTERS_MAX = 200;

    private final ReplicaContext context;

    /** Maps each recent warning to the earliest tick at which it may be logged again. */
    private final Map<String, Long> quietUntilTick = new HashMap<>();

    private long nextScanTick;

    public QuotaMonitor(ReplicaContext context) {
        this.context = context;
    }

    @Override
    public void tick() {
        if (context.tick < nextScanTick) {
            return;
        }
        nextScanTick = context.tick + ticks(SCAN_INTERVAL_MILLIS);
        quietUntilTick.values().removeIf(until -> until <= context.tick);
        if (!context.isLeading() || context.state.quotasExceeded() == 0) {
            return;
        }
        int left = WARNINGS_MAX;
        for (Quotas.Quota quota : context.state.tree().quotas().exceeded()) {
            if (left-- == 0) {
                return;
            }
            QuotaUse use = quota.use();
            warn(
                    quota,
                    "is exceeded: "
                            + describe(use.count(), "znodes", quota.limits().softCount()) + ", "
                            + describe(use.bytes(), "bytes", quota.limits().softBytes()));
        }
    }

    /** Logs a warning if a hard quota rejected the transaction. */
    public void executed(Applied applied) {
        if (applied.reply() instanceof Refused refused
                && refused.code() == ErrorCode.QUOTA_EXCEEDED
                && refused.expected() == null // a full queue has the same code, with its capacity
                && refused.path() != null
                && context.isLeading()) {
            Quotas.Quota quota = context.state.tree().quotas().findByRejection(refused.path(), refused.message());
            if (quota != null) { // null if the rejected transaction itself created the quota
                QuotaUse use = quota.use();
                warn(
                        quota,
                        "refuses writes: "
                                + describe(use.count(), "znodes", quota.limits().hardCount()) + ", "
                                + describe(use.bytes(), "bytes", quota.limits().hardBytes()));
            }
        }
    }

    private static String describe(long used, String what, @Nullable Long limit) {
        return used + (limit == null ? " " : " of " + limit + " ") + what;
    }

    private void warn(Quotas.Quota quota, String what) {
        String key = what.substring(0, what.indexOf(':')) + " " + quota.path();
        if (quietUntilTick.size() < WARNINGS_MAX && !quietUntilTick.containsKey(key)) {
            quietUntilTick.put(key, context.tick + ticks(REPEAT_MILLIS));
            context.output.quotaReached(LogSanitizer.sanitize(quota.path(), LOGGED_CHARACTERS_MAX), what);
        }
    }

    private long ticks(int millis) {
        return Math.max(1, millis / context.config.tickMillis());
    }
}
