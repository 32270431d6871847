package io.fluxkeeper.client.recipe.support;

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

    private final EnsembleFeatures features;

    private Fallback(EnsembleFeatures features) {
        this.features = features;
    }

    public static Fallback of(FluxkeeperClient client) {
        return new Fallback(client.attachment(EnsembleFeatures.class, EnsembleFeatures::new));
    }

    /** Whether the ensemble has recently rejected an operation as unknown. */
    public boolean isNeeded() {
        return features.operations().isMissing();
    }

    /** Whether the step should be repeated with ordinary writes, which also accept paths and data that the operations reject. */
    public boolean isNeededAfter(Throwable failure) {
        return features.fallsBackAfter(failure);
    }

    /** Completes once the ensemble accepts the operations, by trying one that has no effect. */
    public Mono<Void> awaitUpgrade(Mono<?> probe) {
        return Mono.delay(FeatureSupport.RECHECK_INTERVAL)
                .then(probe.onErrorComplete())
                .repeat()
                .next()
                .doOnNext(accepted -> {
                    features.operations().confirm();
                    LOG.info("the service now supports the operations of recipes; leaving the fallback");
                })
                .then();
    }

    /** Runs the operation, or else its replacement. */
    public <T> Mono<T> choose(Mono<T> operation, Supplier<Mono<T>> replacement) {
        return Mono.defer(() -> isNeeded()
                ? replacement.get()
                : operation.onErrorResume(this::isNeededAfter, rejected -> replacement.get()));
    }
}
