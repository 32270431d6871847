package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.testing.FluxkeeperExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class OutageTest {
    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(3);

    @Test
    void visitsAreCountedWhileTheLeaderDies() {
        FluxkeeperClient client = fluxkeeper.client();
        Counter visits = Counter.of("/visits");
        visits.add(client, 1).block();
        fluxkeeper.killLeader();
        assertThat(visits.add(client, 1).block()).isEqualTo(2);
    }
}
