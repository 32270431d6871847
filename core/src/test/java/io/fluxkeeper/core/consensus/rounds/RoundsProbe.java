package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.consensus.Algorithm;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Runs one sampled schedule for a caller in another class loader; the interface therefore uses only JDK types. */
public final class RoundsProbe implements BiFunction<String, Long, @Nullable String> {
    /** @return the failure's class and message; null if the schedule passes */
    @Override
    public @Nullable String apply(String algorithm, Long seed) {
        try {
            new ScheduleRun(Algorithm.valueOf(algorithm), SampledSchedules.of(seed), null).run();
            return null;
        } catch (RuntimeException | AssertionError e) {
            return e.toString();
        }
    }
}
