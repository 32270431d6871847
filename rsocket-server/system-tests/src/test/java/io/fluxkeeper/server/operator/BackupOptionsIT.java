package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.tls.TestCertificates;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code backup} takes the options, variables and contexts of the other commands. */
@Tag("slow")
class BackupOptionsIT {

    @TempDir
    private static Path directory;

    private static FluxkeeperServer server;
    private static Path ca;
    private static Path operator;
    private static Path token;
    private static int backups;

    @BeforeAll
    static void start() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        ca = certificates.ca();
        operator = certificates.of("operator");
        server = FluxkeeperServer.builder()
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.TLS_CERTIFICATE, operator.toString())
                .set(ConfigKey.TLS_KEY, operator.toString())
                .set(ConfigKey.TLS_CA, ca.toString())
                .set(ConfigKey.TLS_CLIENTS, "required")
                .set(ConfigKey.SUPER, "x509:CN=operator")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        token = server.dataDirectory().resolve("operator.token");
    }

    @AfterAll
    static void stop() {
        server.stop().block(SOON);
    }

    private static String backUp(Map<String, Object> variables, Object... options) throws Exception {
        Launcher backup = Launcher.java("-Xmx128m", "-XX:TieredStopAtLevel=1")
                .main(
                        "io.fluxkeeper.server.Main",
                        "backup",
                        directory.resolve("backup-" + ++backups),
                        "--admin",
                        server.adminAddress().orElseThrow().toString(),
                        List.of(options))
                .withoutEnvironment("FLUXKEEPER_");
        backup.environment("XDG_CONFIG_HOME", directory.toString());
        variables.forEach((name, value) -> backup.environment(name, value.toString()));
        return backup.run().output();
    }

    @Test
    void takesVariablesAndASeparateKey() throws Exception {
        String pem = Files.readString(operator);
        Path certificate =
                Files.writeString(directory.resolve("only.pem"), pem.substring(0, pem.indexOf("-----BEGIN PRIVATE")));

        assertThat(backUp(
                        Map.of("FLUXKEEPER_CA", ca, "FLUXKEEPER_CERT", certificate),
                        "--key",
                        operator,
                        "--timeout",
                        "1m"))
                .contains("the state at");
    }

    @Test
    void takesAContextAndVerifiesTheServerName() throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("fluxkeeper")).resolve("contexts"),
                "[prod]\nca = " + ca + "\ntoken-file = " + token + "\nserver-name = localhost\n");

        assertThat(backUp(Map.of(), "--context", "prod")).contains("the state at");
        assertThat(backUp(Map.of(), "--context", "prod", "--server-name", "other"))
                .contains("is not valid for other");
    }

    @Test
    void namesTheOptionForAMissingToken() throws Exception {
        assertThat(backUp(Map.of(), "--ca", ca)).contains("--token-file");
    }

    @Test
    void aFailedHandshakeNamesTheLikelyCauses() throws Exception {
        assertThat(backUp(Map.of(), "--tls")).contains("TLS with", "admin port", "--ca", "--cert");
    }

    @Test
    void sendsAUsersToken() throws Exception {
        assertThat(backUp(Map.of("FLUXKEEPER_AUTH", "user:nobody:wrong"), "--ca", ca))
                .contains("rejected the request")
                .doesNotContain("authentication required");
    }

    @Test
    void hasEveryGlobalOptionOfTheOtherCommands() throws Exception {
        List<String> global = Pattern.compile("--[a-z-]+")
                .matcher(new CommandLines("127.0.0.1:1").run("whoami", "--help").out())
                .results()
                .map(MatchResult::group)
                .filter(option -> !option.equals("--json"))
                .toList();

        assertThat(backUp(Map.of(), "--help")).contains(global);
    }

    @Test
    void suggestsTlsOptionsAtATlsPort() throws Exception {
        assertThat(backUp(Map.of())).contains("requires TLS", "--ca FILE");
    }

    @Test
    void anInterruptedBackupLeavesNoFile(@TempDir Path target) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                ChildProcess backup = Launcher.java("-Xmx128m", "-XX:TieredStopAtLevel=1")
                        .main(
                                "io.fluxkeeper.server.Main",
                                "backup",
                                target.resolve("backup"),
                                "--admin",
                                "127.0.0.1:" + silent.getLocalPort())
                        .withoutEnvironment("FLUXKEEPER_")
                        .start()) {
            silent.setSoTimeout((int) SOON.toMillis());
            try (Socket unanswered = silent.accept()) {
                backup.terminate();
                backup.awaitExit();
            }
        }

        assertThat(target).isEmptyDirectory();
    }
}
