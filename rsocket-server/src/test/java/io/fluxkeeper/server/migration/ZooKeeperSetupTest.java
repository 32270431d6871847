package io.fluxkeeper.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZooKeeperSetupTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sessionRequireClientSASLAuth=true | access.required must be set
            authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider | access.jaas must be set
            authProvider.1=com.example.Provider | is not supported
            secureClientPort=2281 | zookeeper.secureClientPort and its address
            clientPortAddress=127.0.0.2 | zookeeper.clientPort and its address
            server.1=127.0.0.1:2888:3888 server.2=127.0.0.1:2889:3889 | one peer for each ZooKeeper server
            dataLogDir=logs | absolute paths
            """)
    void aPeerThatDiffersFromItsServerIsRefused(String lines, String reason) throws IOException {
        Path file = Files.writeString(
                directory.resolve("zoo.cfg"),
                ("dataDir=/data clientPort=2181 clientPortAddress=127.0.0.1 " + lines).replace(' ', '\n'));
        ConfigText text = new ConfigText();
        text.set(ConfigKey.ZOOKEEPER_PORT, "2181");
        ServerConfig peer = ServerConfig.of(text);
        assertThatThrownBy(() -> ZooKeeperSetup.read(file, peer.id()).requireReplaceableBy(peer))
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clientPort       | secret: s                      | insecure must include zookeeper
            clientPort       | tls.certificate: c             | zookeeper.clientPortTls must be off or both
            secureClientPort | secret: s, insecure: zookeeper | tls.certificate must be set
            """)
    void aPeerThatWouldShutOutTheServersClientsIsRefused(String port, String keys, String reason) throws IOException {
        Path file = Files.write(
                directory.resolve("zoo.cfg"), List.of("dataDir=/data", port + "=2181", port + "Address=127.0.0.1"));
        ServerConfig peer = ServerConfig.of(ConfigText.ofFile(
                Files.writeString(directory.resolve("peer.yaml"), "{zookeeper." + port + ": 2181, " + keys + "}")));

        assertThatThrownBy(() -> ZooKeeperSetup.read(file, peer.id()).requireReplaceableBy(peer))
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            maxSessionTimeout=600000000 | sessionTimeoutMillisMax will be 86400000
            server.1=127.0.0.1:2888:3888:observer server.2=127.0.0.1:2889:3889 | this observer will vote
            """)
    void aChangeOfBehaviourIsAnnounced(String lines, String warning) throws IOException {
        Path file = Files.writeString(directory.resolve("zoo.cfg"), ("dataDir=/data " + lines).replace(' ', '\n'));
        assertThat(ZooKeeperSetup.read(file, new PeerId(1)).warnings())
                .singleElement()
                .asString()
                .contains(warning);
    }
}
