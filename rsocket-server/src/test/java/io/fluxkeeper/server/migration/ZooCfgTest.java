package io.fluxkeeper.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.PeerAddress;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZooCfgTest {
    @TempDir
    private Path directory;

    private List<String> converted(String text) throws IOException {
        return new ZooCfg(Files.writeString(directory.resolve("zoo.cfg"), text)).lines();
    }

    /** Parses the configuration with the id filled in, as users do through the environment variable. */
    private ServerConfig config(List<String> lines) throws IOException {
        String text = String.join("\n", lines).replace("${FLUXKEEPER_ID}", "2");
        return ServerConfig.of(ConfigText.ofFile(Files.writeString(directory.resolve("fluxkeeper.yaml"), text)));
    }

    @Test
    void outputIsAValidConfiguration() throws IOException {
        List<String> lines = converted("""
                tickTime=2000
                initLimit=10
                syncLimit=5
                dataDir=/var/lib/zookeeper
                clientPort=2181
                maxClientCnxns=60
                server.1=zoo1:2888:3888
                server.2=zoo2:2888:3888
                server.3=zoo3:2888:3888:observer
                autopurge.purgeInterval=1
                flux.capacitor=on
                """);
        ServerConfig config = config(lines);
        assertThat(config.ensemble())
                .containsEntry(new PeerId(1), new PeerAddress("zoo1", 2888, 7400))
                .hasSize(3);
        assertThat(config.zooKeeper().port()).isEqualTo(2181);
        assertThat(config.connectionsPerAddressMax()).isEqualTo(60);
        assertThat(lines)
                .contains(
                        "# peer 3 was an observer: once all peers are up, run `fluxkeeper ensemble 3=zoo3:2888:7400:observer`",
                        "# session timeouts were 4000 to 40000 ms: once the ensemble is up, run `fluxkeeper settings"
                                + " sessionTimeoutMillisMin=4000 sessionTimeoutMillisMax=40000`",
                        "# flux.capacitor: has no equivalent in Fluxkeeper",
                        "# autopurge.purgeInterval: not needed; old files are deleted automatically");
    }

    /** A file saved on Windows, with the members in a separate dynamic configuration file as ZooKeeper writes it. */
    @Test
    void everyFormOfTheFileIsUnderstood() throws IOException {
        Files.writeString(
                directory.resolve("zoo.cfg.dynamic"),
                "server.1=[fd00::1]:2888:3888:participant;0.0.0.0:2182\nserver.2 = zoo2:2888:3888;2182\n");
        ServerConfig config = config(converted("\ufeffdataDir=/data\r\ndynamicConfigFile=zoo.cfg.dynamic\r\n"));
        assertThat(config.ensemble())
                .containsEntry(new PeerId(1), new PeerAddress("fd00::1", 2888, 7400))
                .hasSize(2);
        assertThat(config.zooKeeper().port()).isEqualTo(2182);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM"})
    void otherEncodingsAreRead(String encoding) throws IOException {
        Path file = Files.write(directory.resolve("zoo.cfg"), "# Zürich\nclientPort=2182\n".getBytes(encoding));
        assertThat(config(new ZooCfg(file).lines()).zooKeeper().port()).isEqualTo(2182);
    }

    @Test
    void configThatZooKeeperRejectsIsRejected() {
        assertThatThrownBy(() -> converted("1\n")).hasMessageContaining("is not a zoo.cfg");
        assertThatThrownBy(() -> converted("dataDir=/data\ntickTime=2,000\n"))
                .hasMessageContaining("tickTime must be a whole number");
    }

    @Test
    void aSingleServerNeedsNoEnsemble() throws IOException {
        ServerConfig config = config(converted("clientPort=2181\ndataDir=/data\nsecureClientPort=2281\n"));
        assertThat(config.isAlone()).isTrue();
        assertThat(config.tls()).isNotNull();
    }
}
