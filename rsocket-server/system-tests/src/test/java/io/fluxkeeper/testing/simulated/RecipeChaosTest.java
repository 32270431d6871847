package io.fluxkeeper.testing.simulated;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@link RecipeChaos}; {@code -Dsimulated.seeds=N} runs more seeds. */
@Tag("slow")
@Timeout(3_600)
class RecipeChaosTest {
    @Test
    void allRecipesKeepTheirGuarantees() {
        RecipeChaos.run(Integer.getInteger("simulated.seeds", 12));
    }
}
