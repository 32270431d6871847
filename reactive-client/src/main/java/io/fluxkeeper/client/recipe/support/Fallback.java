package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.call.EnsembleFeatures;
import io.fluxkeeper.client.support.FeatureSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Decides whether a recipe's step is an operation of the service, or is assembled from ordinary reads and writes. The
 * client tries the operation, and an ensemble below semantics version 7 rejects it without applying anything. Both ways
 * use the same znodes, so they can be mixed freely. Thread-safe.
 */
public final class Fallback {
    private static final Logger LOG = LoggerFactory.getLogger(Fallback.class);

    private Fallback() {}

    /** What the client has learned about its ensemble. */
    public static EnsembleFeatures features(FluxkeeperClient client) {
        return ClientInternals.attachment(client, EnsembleFeatures.class, EnsembleFeatures::new);
    }

    /** Whether the ensemble has recently rejected an operation as unknown. */
    public static boolean isNeeded(FluxkeeperClient client) {
        return features(client).operations().isMissing();
    }

    /** Completes once the ensemble accepts the operations, by trying one that has no effect. */
    public static Mono<Void> awaitUpgrade(FluxkeeperClient client, Mono<?> probe) {
        return Mono.delay(FeatureSupport.RECHECK_INTERVAL)
                .then(probe.onErrorComplete())
                .repeat()
                .next()
                .doOnNext(accepted -> {
                    features(client).operations().confirm();
                    LOG.info("the service now supports the operations of recipes; leaving the fallback");
                })
                .then();
    }

    /** Runs the operation, or else its replacement. */
    public static <T> Mono<T> choose(FluxkeeperClient client, Mono<T> operation, Supplier<Mono<T>> replacement) {
        return Mono.defer(() -> isNeeded(client)
                ? replacement.get()
                : operation.onErrorResume(features(client)::fallsBackAfter, rejected -> replacement.get()));
    }
}
