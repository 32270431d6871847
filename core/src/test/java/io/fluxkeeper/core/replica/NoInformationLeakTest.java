package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A client gets identical replies from two services that differ only in data that it may not read.
 * {@code -Dleaks.seeds=10000} runs more seeds, and {@code -Dleaks.seed=N} runs one.
 */
@Tag("slow")
class NoInformationLeakTest {
    private static final long SEEDS = 400;

    @Test
    void clientLearnsNothingAboutZnodesItCannotRead() {
        Long only = Long.getLong("leaks.seed");

        long count = only == null ? Long.getLong("leaks.seeds", SEEDS) : 1;
        long differences = 0;
        for (long seed : only == null ? RandomOperations.seeds(count) : new long[] {only}) {
            TwinServices twins = new TwinServices(seed);
            try {
                twins.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "-Dleaks.seed=" + seed + " repeats this: " + e.getMessage() + "\nIt ended with\n"
                                + twins.trace(),
                        e);
            }
            differences += twins.differences;
        }
        assertThat(differences).isGreaterThan(count);
    }
}
