package io.fluxkeeper.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills and immediately restarts embedded peers in one process, so that their starts are milliseconds apart. */
@Timeout(300)
class EmbeddedRestarts {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int RESTARTS = 10;

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void everyPeerServesAgainAndNothingIsLost(String consensus) {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3, peer -> peer.set(ConfigKey.CONSENSUS, consensus))
                .block(PATIENCE);
        try {
            ensemble.ready().block(PATIENCE);
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(
                            ensemble.addresses().stream().map(Object::toString).toArray(String[]::new))
                    .requestTimeout(PATIENCE)
                    .connect()
                    .block(PATIENCE);
            int created = 0;
            for (PeerId peer : ensemble.peers()) {
                for (int i = 0; i < RESTARTS; i++) {
                    ensemble.kill(peer).then(ensemble.start(peer)).block(PATIENCE);
                    client.raw().create("/created-" + created++, null).block(PATIENCE);
                }
                ensemble.ready().block(PATIENCE);
            }
            for (PeerId peer : ensemble.peers()) {
                ensemble.restart(peer).block(PATIENCE);
            }
            ensemble.ready().block(PATIENCE);
            client.raw().sync().block(PATIENCE);
            assertThat(client.raw().children("/").block(PATIENCE).names())
                    .filteredOn(name -> name.startsWith("created-"))
                    .hasSize(created);
            client.close().block(PATIENCE);
        } finally {
            ensemble.close().block(PATIENCE);
        }
    }
}
