package io.fluxkeeper.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which configurations may start. Nothing is bound here. */
class PortSecurityTest {
    @TempDir
    Path directory;

    /** ALL enables every port beyond loopback, and OWN sets a certificate and its CA. */
    private ServerConfig config(String keys) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), Certificates.newSecret());
        String yaml = keys.replace(
                        "ALL",
                        "client: '0.0.0.0:1', peer: '[::]:2', webSocketPort: 3, zookeeper.clientPort: 4, admin: '192.0.2.1:5'")
                .replace("OWN", "tls.certificate: peer.pem, tls.ca: ca.pem")
                .replace("SECRET", "secret: '" + secret + "'");
        return ServerConfig.of(ConfigText.ofFile(Files.writeString(directory.resolve("peer.yaml"), "{" + yaml + "}")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ALL                                                           | clients,zookeeper,admin,peers
            admin: '0.0.0.0:1'                                            | admin
            zookeeper: {clientPort: 1, clientPortAddress: 0.0.0.0}        | zookeeper
            id: 1, ensemble: '1=192.0.2.1:1:2', client: '127.0.0.1:2'     | peers
            ALL, insecure: [admin, peers]                                 | clients,zookeeper,admin,peers
            ALL, access.required: user                                    | clients,zookeeper,admin,peers
            ALL, OWN                                                      | clients,zookeeper
            ALL, OWN, access.super: 'user:anna'                           | clients,zookeeper
            ALL, OWN, access.required: user, tls.peers: off               | peers
            ALL, OWN, access.required: user, tls.peers: both              | peers
            ALL, tls.certificate: peer.pem, access.required: user         | peers
            ALL, OWN, tls.clientCertificates: required, tls.clients: both | clients,zookeeper,admin
            ALL, OWN, access.required: sasl, zookeeper.clientPortTls: off | zookeeper
            OWN, zookeeper: {secureClientPort: 1, secureClientPortAddress: 0.0.0.0} | zookeeper
            SECRET, tls.clients: both                                     | clients
            SECRET, peer: '127.0.0.1:1', tls.peers: off                   | peers
            """)
    void anOpenPortMustBeDeclared(String keys, String insecure) throws IOException {
        ServerConfig config = config(keys);

        assertThatThrownBy(() -> PortSecurity.check(config))
                .isInstanceOf(ConfigException.class)
                .hasMessageFindingMatch("pass --insecure " + insecure + "($|\\.)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            admin: 'localhost:1', peer: '127.0.0.2:2', zookeeper.clientPort: 3 | 0
            ALL, SECRET                                                        | 0
            ALL, SECRET, OWN                                                   | 0
            ALL, OWN, access.required: user                                    | 0
            ALL, OWN, tls.clientCertificates: required                         | 0
            ALL, SECRET, insecure: zookeeper                                   | 1
            ALL, SECRET, insecure: clients                                     | 2
            ALL, SECRET, insecure: all                                         | 5
            ALL, insecure: all                                                 | 5
            """)
    void eachPortThatStaysOpenGetsAWarning(String keys, int warnings) throws IOException {
        assertThat(PortSecurity.check(config(keys))).hasSize(warnings);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            OWN                                         | peer.pem
            SECRET, OWN                                 |
            SECRET, OWN, tls.peers: required            | peer.pem
            SECRET, OWN, tls.peerCertificate: other.pem | other.pem
            """)
    void besideASecretThePeersUseACertificateOnlyOnRequest(String keys, Path certificate) throws IOException {
        TlsSettings tls = config(keys).tls();

        assertThat(tls.peerFiles().certificate()).isEqualTo(certificate);
        assertThat(tls.files().certificate()).hasToString("peer.pem");
    }

    @Test
    void aMissingSecretNamesTheCommand() throws IOException {
        ServerConfig config = config("secret: '" + directory.resolve("none") + "'");

        assertThatThrownBy(() -> PortSecurity.check(config))
                .hasMessageContainingAll("does not exist", "`fluxkeeper secret > ");
    }
}
