package io.fluxkeeper.server.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Commands whose process lacks something, or whose files change while they run. */
@Tag("slow")
class SurroundingsTest {
    @RegisterExtension
    static final FluxkeeperExtension PEER = FluxkeeperExtension.peers(1);

    private final CommandLines commands = new CommandLines(PEER.ensemble().addresses());

    @TempDir
    Path directory;

    private ChildProcess startWithoutTemporaryDirectory(String... words) throws IOException {
        Path logging = Files.writeString(directory.resolve("quiet.xml"), "<configuration/>");
        return Launcher.java(
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + logging.resolve("tmp"),
                        "-Dlogback.configurationFile=" + logging)
                .main("io.fluxkeeper.client.cli.Main", "--timeout=1m", List.of(words))
                .withoutEnvironment("FLUXKEEPER_")
                .environment(
                        "FLUXKEEPER_CONTEXTS", directory.resolve("contexts").toString())
                .start();
    }

    @Test
    void lockNeedsNoTemporaryDirectory() throws IOException {
        try (ChildProcess lock =
                startWithoutTemporaryDirectory("-c", commands.address(), "lock", "/lock", "--", "echo", "held")) {
            assertThat(lock.awaitExit()).isZero();
            assertThat(lock.output()).contains("held").doesNotContain("Exception");
        }
    }

    @Test
    void mirrorNamesARefusalAndRereadsItsPasswordFile() throws IOException {
        String operator =
                "--token-file=" + PEER.ensemble().dataDirectory(new PeerId(1)).resolve("operator.token");
        commands.run("put", "/config", "one");
        commands.run(operator, "users", "add", "--no-password", "app");
        Path token = Files.writeString(
                directory.resolve("token"),
                commands.run(operator, "users", "token", "app", "job").out());
        Files.writeString(
                directory.resolve("contexts"),
                "[app]\nconnect = " + commands.address() + "\nauth = user:app\npassword-file = " + token);
        Path file = directory.resolve("config");
        try (ChildProcess mirror = startWithoutTemporaryDirectory(
                "--context=app", "mirror", "/config", file.toString(), "--", "grep", ".", file.toString())) {
            mirror.awaitLine("one"::equals);

            String next = commands.run(operator, "users", "token", "--replace", "app", "job")
                    .out();
            mirror.awaitLine(line -> line.contains("the ensemble refuses this client: NO_AUTH"));
            Files.writeString(token, next);
            commands.run("put", "/config", "two");

            mirror.awaitLine("two"::equals);
        }
    }

    @Test
    void aPeerAuditsUnderAnOperatorsLoggingConfiguration() throws IOException {
        Path logging =
                Files.writeString(directory.resolve("own.xml"), "<configuration><root level='WARN'/></configuration>");
        Path audit = directory.resolve("audit.log");
        Path config = Files.writeString(directory.resolve("peer.yaml"), "client: 127.0.0.1:0\naudit: " + audit);
        try (ChildProcess peer = Launcher.java(
                        "-Xmx256m", "-XX:TieredStopAtLevel=1", "-Dlogback.configurationFile=" + logging)
                .main("io.fluxkeeper.server.Main", "--config", config, "--data", directory.resolve("data"))
                .start()) {
            String address =
                    peer.awaitLine(line -> line.contains("clients at ")).replaceAll(".*clients at ([^,]+),.*", "$1");

            new CommandLines(address).run("--timeout=1m", "create", "/audited");

            await().untilAsserted(() -> assertThat(audit).content().contains("/audited"));
        }
    }
}
