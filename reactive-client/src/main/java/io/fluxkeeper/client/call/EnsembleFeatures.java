package io.fluxkeeper.client.call;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.support.FeatureSupport;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client's record of the features that its ensemble has accepted or rejected. It is an attachment of the client. Thread-safe. */
public final class EnsembleFeatures {
    /** Applications configure their logging by this released name. */
    private static final Logger LOG = LoggerFactory.getLogger("io.fluxkeeper.client.recipe.support.Fallback");

    private static final Duration WARNING_INTERVAL = Duration.ofHours(1);

    private final FeatureSupport operations = new FeatureSupport();
    private final FeatureSupport inheritedAcls = new FeatureSupport();
    private final FeatureSupport tryLocks = new FeatureSupport();

    /** When each kind of rejection was last logged. */
    private final Map<ErrorCode, Long> warnedNanos = new ConcurrentHashMap<>();

    public static EnsembleFeatures of(ClientSession session) {
        return session.attachment(EnsembleFeatures.class, EnsembleFeatures::new);
    }

    /** The operations of recipes, and {@code put}. */
    public FeatureSupport operations() {
        return operations;
    }

    /** Lock requests that the service rejects instead of queueing them. */
    public FeatureSupport tryLocks() {
        return tryLocks;
    }

    /** The options with which a new znode inherits its ACL. */
    FeatureSupport inheritedAcls() {
        return inheritedAcls;
    }

    /**
     * Records the failure of one of the {@link #operations}, and returns whether to repeat the step with ordinary writes. Those also
     * accept paths and data that the operations reject.
     */
    public boolean fallsBackAfter(Throwable failure) {
        if (!(failure instanceof BadRequestException rejected) || rejected.code() == ErrorCode.TOO_LARGE) {
            return false;
        }
        if (rejected.code() != ErrorCode.BAD_ARGUMENTS) {
            operations.markMissing();
        }
        long now = FeatureSupport.now();
        Long warned = warnedNanos.get(rejected.code());
        if (warned == null || now - warned >= WARNING_INTERVAL.toNanos()) {
            warnedNanos.put(rejected.code(), now);
            LOG.warn(
                    "a recipe falls back to ordinary writes, which are slower and do not enforce a queue's capacity strictly,"
                            + " because the service rejected its operation: {}",
                    rejected.getMessage());
        }
        return true;
    }
}
