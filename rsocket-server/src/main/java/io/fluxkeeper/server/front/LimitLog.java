package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LogSanitizer;
import io.fluxkeeper.core.protocol.ServerReply;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns the operator when a limit refuses something. A reason is logged once a minute, whatever numbers it contains, so
 * that a limit that is reached constantly hides no other. Thread-safe.
 */
public final class LimitLog {
    /** The lines a minute for each error code. Some reasons quote a path, so a client could vary them at will. */
    static final int REASONS_MAX = 8;

    private static final Logger LOG = LoggerFactory.getLogger(LimitLog.class);
    private static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int CHARACTERS_MAX = 500;

    private final LongSupplier nanoTime;

    /** The hashes of the reasons that were logged in the current interval, by error code or action. */
    private final Map<String, Set<Integer>> logged = new HashMap<>();

    private long intervalBegan;

    public LimitLog() {
        this(System::nanoTime);
    }

    LimitLog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.intervalBegan = nanoTime.getAsLong();
    }

    /** Logs a reply if it reports a limit. */
    public void answered(ServerReply reply) {
        if (reply instanceof ServerReply.Refused refused) {
            refusedRequest(refused.code(), refused.message());
        }
    }

    /** Logs an error if it reports a limit. */
    public void refusedRequest(ErrorCode code, String message) {
        String remedy = remedy(code);
        if (remedy != null && isDue(code.name(), message)) {
            LOG.warn("Refused a request with {}: {}. {}", code, LogSanitizer.sanitize(message, CHARACTERS_MAX), remedy);
        }
    }

    /** Logs a refused connection. The reason must name the limit and its remedy. */
    public void refusedConnection(@Nullable SocketAddress client, String reason) {
        if (isDue("refused", reason)) {
            LOG.warn("Refused the connection of {}: {}", client, reason);
        }
    }

    /** Logs a closed connection. The reason must name the limit and its remedy. */
    public void closedConnection(@Nullable SocketAddress client, String reason) {
        if (isDue("closed", reason)) {
            LOG.warn("Closed the connection of {}: {}", client, reason);
        }
    }

    /**
     * Returns the advice for the operator, or null if the code reports no limit. The replica itself logs a full tree and
     * a full disk. The advice is added here because the messages of replicated refusals must not change.
     */
    private static @Nullable String remedy(ErrorCode code) {
        return switch (code) {
            case TOO_BUSY -> "If this lasts, reduce the load, spread it over more peers, or give them a larger heap";
            case LIMIT_REACHED ->
                "Make the clients hold less, or raise the limit as docs/reference/limits.md describes";
            case TOO_LARGE -> "Send smaller requests, or raise limits.requestBytesMax";
            case TOO_MANY_EPHEMERALS ->
                "Use more sessions, or raise the limit with `fluxkeeper settings ephemeralsMax=N`";
            case WINDOW_FULL -> "The client must keep fewer writes in flight (windowWritesMax, replyTableBytesMax)";
            case QUOTA_EXCEEDED -> "Delete znodes there, or raise the quota";
            default -> null;
        };
    }

    private boolean isDue(String kind, String reason) {
        int hash = 0;
        for (int i = 0; i < Math.min(reason.length(), CHARACTERS_MAX); i++) {
            char c = reason.charAt(i);
            hash = c >= '0' && c <= '9' ? hash : 31 * hash + c;
        }
        synchronized (this) {
            long now = nanoTime.getAsLong();
            if (now - intervalBegan >= INTERVAL_NANOS) {
                intervalBegan = now;
                logged.clear();
            }
            Set<Integer> reasons = logged.computeIfAbsent(kind, any -> new HashSet<>());
            return reasons.size() < REASONS_MAX && reasons.add(hash);
        }
    }
}
