package io.fluxkeeper.testing.simulated;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link ClientChaos}; {@code -Dsimulated.seeds=N} runs more seeds, and {@code -Dsimulated.from=N} sets the first. */
@Tag("slow")
class ClientChaosTest {

    @Test
    @Timeout(3_600)
    void clientsKeepTheirGuarantees() {
        ClientChaos.run(Integer.getInteger("simulated.from", 1), Integer.getInteger("simulated.seeds", 8));
    }

    @Test
    @Timeout(300)
    void aPeerThatWasRemovedWhileItWasDownCanRestart() {
        ClientChaos.run(386, 1);
    }

    /** In these seeds, the leader's only link to a quorum trickles, while the followers have a sound one. */
    @ParameterizedTest
    @ValueSource(ints = {126, 291})
    @Timeout(300)
    void aLeaderWhoseQuorumLagsIsReplaced(int seed) {
        ClientChaos.run(seed, 1);
    }
}
