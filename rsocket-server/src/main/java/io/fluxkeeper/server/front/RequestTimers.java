package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.loop.PeerMeters;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Times client requests of all protocols, by route and outcome. Used by all event loops. The timers are kept in an
 * array, because a lookup by tags would cost more than the rest of a request's handling.
 */
public final class RequestTimers {
    /** A route index beyond {@link Routes#ALL}, for requests that could not be parsed. */
    public static final int UNKNOWN = Routes.ALL.size();

    /** A route index for ZooKeeper requests that have no route in the native API. */
    public static final int ZOOKEEPER_ONLY = UNKNOWN + 1;

    private static final int OUTCOMES = ErrorCode.values().length + 1; // each error code, plus success

    private final PeerMeters meters;
    private final AtomicReferenceArray<@Nullable Timer> timers =
            new AtomicReferenceArray<>((ZOOKEEPER_ONLY + 1) * OUTCOMES);

    public RequestTimers(PeerMeters meters) {
        this.meters = meters;
    }

    /** The reply's error code, or null on success. */
    public static @Nullable ErrorCode refusal(ServerReply reply) {
        return reply instanceof ServerReply.Refused refused ? refused.code() : null;
    }

    /**
     * Records the duration of a request.
     *
     * @param route an index into {@link Routes#ALL}, or one of the constants above
     * @param refused the error code, or null on success
     */
    public void record(int route, @Nullable ErrorCode refused, long nanos) {
        int index = route * OUTCOMES + (refused == null ? OUTCOMES - 1 : refused.ordinal());
        Timer timer = timers.get(index);
        if (timer == null) {
            timer = timer(name(route), refused == null ? "OK" : refused.name());
            timers.set(index, timer); // a race is harmless: the registry returns the same timer
        }
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** The route's name in metrics and logs. */
    public static String name(int route) {
        return route == UNKNOWN
                ? "unknown"
                : route == ZOOKEEPER_ONLY
                        ? "zookeeper.other"
                        : Routes.ALL.get(route).name();
    }

    private Timer timer(String route, String outcome) {
        return meters.requestTimer(
                "fluxkeeper.client.requests",
                "Time from a request's arrival to its response. A watch is timed until it ends or is rejected",
                "route",
                route,
                "outcome",
                outcome);
    }
}
