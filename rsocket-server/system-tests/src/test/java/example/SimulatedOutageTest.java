package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.testing.simulated.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SimulatedOutageTest {
    @Test
    void visitsAreCountedWhileTheLeaderDies() {
        Simulation.peers(3).seeds(100).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Counter visits = Counter.of("/visits");
            ensemble.await(visits.add(client, 1));
            ensemble.killLeader();
            assertThat(ensemble.await(visits.add(client, 1))).isEqualTo(2);
        });
    }
}
