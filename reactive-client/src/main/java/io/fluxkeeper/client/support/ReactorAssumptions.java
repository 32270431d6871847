package io.fluxkeeper.client.support;

import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests behaviour that Reactor does not promise. Only this package may rely on such behaviour. */
final class ReactorAssumptions {
    private static final Logger LOG = LoggerFactory.getLogger(ReactorAssumptions.class);

    private ReactorAssumptions() {}

    /** Returns whether the probe succeeds, and otherwise logs the consequence. */
    static boolean holds(BooleanSupplier probe, String consequence) {
        Throwable failure = null;
        try {
            if (probe.getAsBoolean()) {
                return true;
            }
        } catch (RuntimeException | LinkageError thrown) {
            failure = thrown;
        }
        LOG.warn(
                "This version of Reactor behaves differently from those that the client was tested with, so {}."
                        + " Upgrade the Fluxkeeper client",
                consequence,
                failure);
        return false;
    }
}
