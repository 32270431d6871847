package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills and immediately restarts embedded peers in one process, so that their starts are milliseconds apart. */
class EmbeddedRestarts {
    private static final int RESTARTS = 10;

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void everyPeerServesAgainAndNothingIsLost(String consensus) {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3, peer -> peer.set(ConfigKey.CONSENSUS, consensus))
                .block(SOON);
        try {
            ensemble.ready().block(SOON);
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(
                            ensemble.addresses().stream().map(Object::toString).toArray(String[]::new))
                    .requestTimeout(SOON)
                    .connect()
                    .block(SOON);
            int created = 0;
            for (PeerId peer : ensemble.peers()) {
                for (int i = 0; i < RESTARTS; i++) {
                    ensemble.kill(peer).then(ensemble.start(peer)).block(SOON);
                    client.raw().create("/created-" + created++, null).block(SOON);
                }
                ensemble.ready().block(SOON);
            }
            for (PeerId peer : ensemble.peers()) {
                ensemble.restart(peer).block(SOON);
            }
            ensemble.ready().block(SOON);
            client.raw().sync().block(SOON);
            assertThat(client.raw().children("/").block(SOON).names())
                    .filteredOn(name -> name.startsWith("created-"))
                    .hasSize(created);
            client.close().block(SOON);
        } finally {
            ensemble.close().block(SOON);
        }
    }
}
