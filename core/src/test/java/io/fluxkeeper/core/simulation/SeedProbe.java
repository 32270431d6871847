package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.simulation.check.Violation;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Runs one seed for a caller in another class loader; the interface therefore uses only JDK types. */
public final class SeedProbe implements BiFunction<String, Long, @Nullable String> {
    /** @return the failing checker's name; null if there was no violation */
    @Override
    public @Nullable String apply(String consensus, Long seed) {
        try {
            new Simulation(consensus, seed).run();
            return null;
        } catch (Violation violation) {
            return violation.checker();
        }
    }
}
