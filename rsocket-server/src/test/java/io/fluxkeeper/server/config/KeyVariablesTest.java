package io.fluxkeeper.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyVariablesTest {
    private final List<String> warnings = new ArrayList<>();

    @Test
    void everyKeyHasItsOwnVariable() {
        for (ConfigKey<?> key : ConfigKey.all()) {
            ConfigText text = of(Map.of(KeyVariables.nameOf(key.name()), "value"));

            assertThat(ConfigKey.all()).filteredOn(text::has).containsExactly(key);
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    void theVariablesOfReleasesAndOfKubernetesSetNothing() {
        ConfigText text = of(Map.of(
                "FLUXKEEPER_ID", "7",
                "FLUXKEEPER_DATA", "/other",
                "FLUXKEEPER_PORT", "tcp://10.0.0.1:7400",
                "FLUXKEEPER_SERVICE_HOST", "10.0.0.1",
                "FLUXKEEPER_CFG_ADMIN", "",
                "FLUXKEEPER_CFG_ZOOKEEPER_CLIENT_SERVICE_HOST", "10.0.0.2",
                "FLUXKEEPER_CFG_ZOOKEEPER_CLIENT_SERVICE_PORT", "2181",
                "FLUXKEEPER_CFG_ZOOKEEPER_CLIENT_PORT", "tcp://10.0.0.2:2181",
                "FLUXKEEPER_CFG_ZOOKEEPER_CLIENT_PORT_2181_TCP_PORT", "2181"));

        assertThat(ConfigKey.all()).noneMatch(text::has);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aVariableThatTheFileInsertsKeepsItsMeaning() {
        Map<String, String> environment = Map.of("FLUXKEEPER_CFG_DATA", "/disk", "FLUXKEEPER_CFG_DIR", "peer");

        ConfigText text = ConfigText.ofYaml("data: ${FLUXKEEPER_CFG_DATA}/$FLUXKEEPER_CFG_DIR", "file", environment)
                .overlaidByEnvironment(environment, warnings::add);

        assertThat(text.get(ConfigKey.DATA)).isEqualTo(Path.of("/disk/peer"));
        assertThat(warnings).isEmpty();
    }

    @Test
    void valuesAreLiteral() {
        assertThat(of(Map.of("FLUXKEEPER_CFG_TLS_KEY_PASSWORD", "${a} #0123")).get(ConfigKey.TLS_KEY_PASSWORD))
                .isEqualTo("${a} #0123");
    }

    @Test
    void errorsNameTheVariable() {
        assertThatThrownBy(() -> ServerConfig.of(of(Map.of("FLUXKEEPER_CFG_ID", "0"))))
                .hasMessageStartingWith("FLUXKEEPER_CFG_ID: id: \"0\" is not allowed");
        assertThatThrownBy(() -> of(Map.of("FLUXKEEPER_CFG_TLS_CA", "a", "FLUXKEEPER_CFG_TLSCA", "b")))
                .hasMessage("FLUXKEEPER_CFG_TLSCA: tls.ca is set twice, also by FLUXKEEPER_CFG_TLS_CA");
    }

    /** The configuration without a file. */
    private ConfigText of(Map<String, String> environment) {
        return new ConfigText().overlaidByEnvironment(environment, warnings::add);
    }
}
