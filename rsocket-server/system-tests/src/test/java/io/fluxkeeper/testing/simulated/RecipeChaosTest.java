package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.SemanticsVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link RecipeChaos} on the service's operations and on their fallback; {@code -Dsimulated.seeds=N} for more. */
@Tag("slow")
@Timeout(3_600)
class RecipeChaosTest {
    @ParameterizedTest
    @ValueSource(
            ints = {
                SemanticsVersion.QUEUE_PROGRESS,
                SemanticsVersion.RECIPES,
                SemanticsVersion.RECIPES - 1,
                SemanticsVersion.FOUNDING
            })
    void allRecipesKeepTheirGuarantees(int semanticsVersion) {
        int seeds = Integer.getInteger("simulated.seeds", 12);
        RecipeChaos.run(
                semanticsVersion, semanticsVersion == SemanticsVersion.QUEUE_PROGRESS ? seeds : Math.max(1, seeds / 4));
    }

    @Test
    void joinFailsAsClosedIfItsClientIsClosedBetweenSessions() {
        RecipeChaos.runSeed(SemanticsVersion.RECIPES, 33);
    }

    @Test
    void lockFailsAsClosedIfItsClientIsClosedWhileItLooksUpSeveralNodes() {
        RecipeChaos.runSeed(SemanticsVersion.RECIPES - 1, 58);
        RecipeChaos.runSeed(SemanticsVersion.FOUNDING, 22);
    }
}
