package io.fluxkeeper.server.zookeeper.sasl;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests DIGEST-MD5 authentication with user names and passwords, as Kafka uses it. */
@Tag("slow")
class DigestMd5Test {

    /** As in ZooKeeper's documentation. */
    private static final String SERVER = """
            Server {
              org.apache.zookeeper.server.auth.DigestLoginModule required
              user_anna="secret"
              user_otto="other"
              user_super="nothing"
              user_admin="all";
            };
            """;

    private static final String CLIENTS = """
            Client {
              org.apache.zookeeper.server.auth.DigestLoginModule required username="anna" password="secret";
            };
            Wrong {
              org.apache.zookeeper.server.auth.DigestLoginModule required username="anna" password="other";
            };
            Nobody {
              org.apache.zookeeper.server.auth.DigestLoginModule required username="nobody" password="secret";
            };
            Otto {
              org.apache.zookeeper.server.auth.DigestLoginModule required username="otto" password="other";
            };
            Super {
              org.apache.zookeeper.server.auth.DigestLoginModule required username="super" password="nothing";
            };
            Admin {
              org.apache.zookeeper.server.auth.DigestLoginModule required username="admin" password="all";
            };
            """;

    @TempDir
    private Path directory;

    @Test
    void passwordAuthenticatesTheIdentityUsedInAcls() throws Exception {
        Path clients = Files.writeString(directory.resolve("clients.conf"), CLIENTS);
        FluxkeeperServer server = FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(
                        ConfigKey.JAAS,
                        Files.writeString(directory.resolve("server.conf"), SERVER)
                                .toString())
                .set(ConfigKey.SUPER, "sasl:admin")
                .start()
                .block(SOON);
        try {
            server.ready().block(SOON);
            assertThat(SaslClients.run(
                            SaslClients.class,
                            directory.resolve("clients.log"),
                            List.of("-Djava.security.auth.login.config=" + clients, "-Dzookeeper.fips-mode=false"),
                            List.of(
                                    server.zooKeeperAddress().orElseThrow().toString(),
                                    "Client",
                                    "Wrong",
                                    "Nobody",
                                    "Otto",
                                    "Super",
                                    "Admin")))
                    .as("%s", Files.readString(directory.resolve("clients.log")))
                    .containsExactly(
                            "Client: [sasl:anna] reads what is of sasl:anna",
                            "Wrong: AuthFailed",
                            "Nobody: AuthFailed",
                            "Otto: [sasl:otto] NOAUTH",
                            "Super: [sasl:super] NOAUTH", // unlike in ZooKeeper, the name grants nothing
                            "Admin: [sasl:admin, super:] reads what is of sasl:anna");
        } finally {
            server.stop().block(SOON);
        }
    }
}
