package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.call.ReadableObservation;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.core.SessionId;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * The retry policy of the recipes. Recipes survive an outage of any length, a deleted path, a restore from backup and a
 * full tree, and recreate their znodes as soon as possible. A recipe ends only on a caller's error, on a missing
 * permission, or when the client terminates.
 */
public final class RetryPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(RetryPolicy.class);

    /**
     * The maximum number of session expiries during one step. The step is not retried after that, because the step
     * itself may be causing the expiries.
     */
    private static final int EXPIRIES_MAX = 100;

    /** A denial is logged repeatedly, because a stream without values cannot tell a new denial from an old one. */
    private static final int RETRIES_PER_WARNING = 30;

    private RetryPolicy() {}

    /**
     * Runs an idempotent step with the retries of {@link Retries#of}, and runs it again in the next session after a session
     * expiry. Fails with {@link SessionExpiredException} if the client opens no further session, or after
     * {@link #EXPIRIES_MAX} expiries.
     *
     * @param step the action to run. It receives a client that is bound to the current session, and must send its
     *     writes through that client
     */
    public static <T> Mono<T> acrossSessions(
            FluxkeeperClient client, Object what, BiFunction<FluxkeeperClient, SessionId, Mono<T>> step) {
        return Mono.defer(() -> {
            AtomicReference<@Nullable SessionId> tried = new AtomicReference<>();
            return client.sessionEvents()
                    .ofType(SessionEvent.Opened.class)
                    .map(SessionEvent::session)
                    .filter(session -> !session.equals(tried.get()))
                    .next()
                    .doOnNext(tried::set)
                    .flatMap(session -> Mono.defer(() -> step.apply(client.inSession(session), session))
                            .retryWhen(Retries.of(what))
                            .singleOptional())
                    .retryWhen(Retry.max(EXPIRIES_MAX - 1)
                            .filter(SessionExpiredException.class::isInstance)
                            .onRetryExhaustedThrow((spec, last) -> last.failure()))
                    .switchIfEmpty(ClientInternals.recipeHost(client).termination())
                    .flatMap(Mono::justOrEmpty);
        });
    }

    /**
     * Like {@link FluxkeeperClient#observe(ObserveSpec)}, but restarts with a reset after a transient failure, and fails
     * with {@code NO_AUTH} if the client may not read the observed znode.
     */
    public static Flux<TreeEvent> observe(FluxkeeperClient client, ObserveSpec spec) {
        return ReadableObservation.of(spec, client::observe, client.raw()::exists);
    }

    /**
     * Retries until a missing permission is granted, with a warning. For background subscriptions that the application
     * cannot restart.
     */
    public static Retry untilPermitted(Object what) {
        return RandomSource.backoff(Long.MAX_VALUE, Retries.PAUSE_MAX)
                .maxBackoff(ReadableObservation.CHECK_INTERVAL)
                .transientErrors(true)
                .filter(Permissions::isDenied)
                .doBeforeRetry(again -> {
                    if (again.totalRetriesInARow() % RETRIES_PER_WARNING == 0) {
                        LOG.warn("{} is suspended until access is granted: {}", what, String.valueOf(again.failure()));
                    }
                });
    }
}
