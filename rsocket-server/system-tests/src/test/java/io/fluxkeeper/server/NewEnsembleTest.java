package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.config.ConfigKey;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/**
 * Tests that a new ensemble accepts every kind of request immediately. Ticks are slow here, to expose anything that
 * waits for one.
 */
class NewEnsembleTest {

    @ParameterizedTest(name = "{0}, {1} peers, session {2}")
    @CsvSource({"zab, 1, true", "zab, 3, false", "multi-paxos, 1, false", "multi-paxos, 3, true"})
    void firstRequestCanUseTheNewestFeatures(String consensus, int peers, boolean session) {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                        peers, peer -> peer.set(ConfigKey.CONSENSUS, consensus).set(ConfigKey.TICK_TIME, "300ms"))
                .block(SOON);
        try {
            FluxkeeperClientBuilder builder = FluxkeeperClient.builder()
                    .addresses(ensemble.addresses().get(0).toString())
                    .requestTimeout(SOON);
            Mono<FluxkeeperClient> client = session
                    ? builder.connect()
                    : ensemble.ready().then(builder.withoutSession().connect());
            ServerReply.Created created = Mono.usingWhen(
                            client,
                            first -> first.raw().create(CreateSpec.of("/a").orGet()),
                            FluxkeeperClient::close)
                    .block(SOON);
            assertThat(created.path().value()).isEqualTo("/a");
        } finally {
            ensemble.close().block(SOON);
        }
    }
}
