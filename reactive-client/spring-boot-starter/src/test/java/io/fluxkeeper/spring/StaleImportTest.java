package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.spring.config.ZnodePropertySource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.core.env.ConfigurableEnvironment;

class StaleImportTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    @Test
    void anApplicationStartsWithoutAQuorumAndReadsAgainOnceThereIsOne() {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                        2, peer -> peer.set(ConfigKey.READ_ONLY_MODE, "true").set(ConfigKey.READ_WAIT, "1s"))
                .block(SOON);
        String address = ensemble.addresses().get(0).toString();
        try {
            FluxkeeperClient client =
                    FluxkeeperClient.builder().addresses(address).connect().block(SOON);
            client.at("/app/color").put("blue").then(client.close()).block(SOON);
            ensemble.stop(new PeerId(2)).then(ensemble.restart(new PeerId(1))).block(SOON);

            try (var application = stage.start(
                    "fluxkeeper.addresses=" + address,
                    "spring.config.import=fluxkeeper:/app",
                    "fluxkeeper.config.allow-stale=true",
                    "fluxkeeper.config.refresh=false")) {
                ConfigurableEnvironment environment = application.getEnvironment();
                assertThat(environment.getProperty("color")).isEqualTo("blue");
                assertThat(ZnodePropertySource.allOf(environment)).isNotEmpty().allMatch(ZnodePropertySource::isStale);

                ensemble.start(new PeerId(2)).block(SOON);

                eventually(() ->
                        assertThat(ZnodePropertySource.allOf(environment)).noneMatch(ZnodePropertySource::isStale));
            }
        } finally {
            ensemble.close().block(SOON);
        }
    }
}
