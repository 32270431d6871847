package io.fluxkeeper.core.replica.context;

import java.util.HashMap;
import java.util.Map;

/** Warns the operator when one of the replica's limits refuses something, at most once a minute for each limit. */
public final class LimitWarnings {
    private static final int INTERVAL_MILLIS = 60_000;

    private final ReplicaContext context;

    /** Maps a limit to the tick from which it may be logged again. */
    private final Map<String, Long> quietUntilTick = new HashMap<>();

    LimitWarnings(ReplicaContext context) {
        this.context = context;
    }

    /**
     * Logs the message, unless this limit was logged recently.
     *
     * @param limit a constant that identifies the limit
     * @param message names the limit and its remedy
     */
    public void reached(String limit, String message) {
        if (context.tick >= quietUntilTick.getOrDefault(limit, 0L)) {
            quietUntilTick.put(limit, context.tick + INTERVAL_MILLIS / context.config.tickMillis());
            context.output.warn(message);
        }
    }
}
