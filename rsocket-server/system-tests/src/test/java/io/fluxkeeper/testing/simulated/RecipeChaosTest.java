package io.fluxkeeper.testing.simulated;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link RecipeChaos}; {@code -Dsimulated.seeds=N} runs more seeds. */
@Tag("slow")
class RecipeChaosTest {
    @Test
    void allRecipesKeepTheirGuarantees() {
        RecipeChaos.run(Integer.getInteger("simulated.seeds", 6));
    }
}
