package io.fluxkeeper.testing.simulated;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link ClientChaos}; {@code -Dsimulated.seeds=N} runs more seeds, and {@code -Dsimulated.from=N} sets the first. */
@Tag("slow")
class ClientChaosTest {

    @Test
    void clientsKeepTheirGuarantees() {
        ClientChaos.run(Integer.getInteger("simulated.from", 1), Integer.getInteger("simulated.seeds", 4));
    }
}
