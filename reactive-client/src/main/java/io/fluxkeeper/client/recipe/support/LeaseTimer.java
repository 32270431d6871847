package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.core.SessionId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Tracks how long it is safe to act on a session's locks: the session lease minus a safety margin that gives work time
 * to stop. The lease is measured on the local clock, from the send time of the last acknowledged heartbeat. The timers
 * run outside the client's event loop, so they fire even if work blocks that loop.
 *
 * @param client the client, bound to the session
 */
public record LeaseTimer(FluxkeeperClient client, SessionId session, Duration margin) {
    /** The default safety margin is the session timeout divided by this number. */
    private static final int NOTICE_SHARE = 10;

    /**
     * The maximum safety margin is the session timeout divided by this number. A heartbeat renews the lease only every
     * third of the timeout, so with a larger margin {@link #left} could reach zero while the next acknowledgement is
     * still in transit.
     */
    private static final int NOTICE_SHARE_MAX = 2;

    /** The polling interval while waiting for the lease to be renewed. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /**
     * Creates a timer for the session.
     *
     * @param client the client, bound to the session
     * @param wanted the safety margin; null for a tenth of the session timeout
     * @throws IllegalArgumentException if the margin exceeds half the session timeout
     */
    public static LeaseTimer of(FluxkeeperClient client, SessionId session, @Nullable Duration wanted) {
        Duration timeout = client.sessionTimeout();
        Duration notice = wanted == null ? timeout.dividedBy(NOTICE_SHARE) : wanted;
        Duration longest = timeout.dividedBy(NOTICE_SHARE_MAX);
        if (notice.compareTo(longest) > 0) {
            throw new IllegalArgumentException(
                    "lock option 'notice' (the safety margin) must be at most half of the session timeout of "
                            + timeout.toMillis() + " ms, but is " + notice.toMillis() + " ms");
        }
        return new LeaseTimer(client, session, notice);
    }

    /** The remaining lease minus the safety margin; zero when work must stop. */
    public Duration left() {
        Duration left = client.leaseLeft().minus(margin);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Completes when work must stop. */
    public Mono<Void> awaitExpiry() {
        return LeaseAlarms.awaitExpiry(this);
    }

    /** Completes when the client learns that the session has ended. */
    public Mono<Void> sessionOver() {
        return client.sessionEvents()
                .filter(event -> !(event instanceof SessionEvent.Opened
                        && event.session().equals(session)))
                .next()
                .then();
    }

    /**
     * Completes once {@link #left} is positive. That is normally immediate, unless this process was paused or the
     * client is disconnected.
     */
    public Mono<Void> awaitValid() {
        return Mono.defer(() -> left().isZero() ? Mono.delay(POLL_INTERVAL).then() : Mono.empty())
                .repeat(() -> left().isZero())
                .then();
    }

    /** Like {@link #awaitValid}, but fails with {@link SessionExpiredException} if the session ends first. */
    public Mono<Void> requireValid() {
        return Mono.defer(
                () -> left().isZero() ? Mono.firstWithSignal(awaitValid(), failWhenSessionOver()) : Mono.empty());
    }

    /** Fails with {@link SessionExpiredException} when the session ends. */
    public Mono<Void> failWhenSessionOver() {
        return sessionOver().then(Mono.error(() -> new SessionExpiredException(session)));
    }
}
