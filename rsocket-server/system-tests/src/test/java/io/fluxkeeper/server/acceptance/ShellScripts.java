package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Runs Bash scripts that use the installed command line, as cron would: without a locale. */
abstract class ShellScripts extends Installation {
    FluxkeeperServer server;
    FluxkeeperClient client;

    @BeforeEach
    void startPeer() {
        server = FluxkeeperServer.builder()
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
        await().until(() -> client.admin().settings().block(SOON).settings().stream()
                .anyMatch(setting -> setting.name().equals("enforceAcls")));
    }

    @AfterEach
    void stopPeer() {
        client.close().block(SOON);
        server.stop().block(SOON);
    }

    ChildProcess startScript(String script) throws IOException {
        Path file = Files.writeString(Files.createTempFile(directory, "script", ".sh"), "cd \"${0%/*}\"\n" + script);
        // A build that runs in the background ignores SIGINT, and its children would inherit that.
        return start(
                Files.createTempFile(directory, "output", ".txt"),
                "perl",
                "-e",
                "$SIG{INT} = $SIG{HUP} = 'DEFAULT'; exec @ARGV",
                "env",
                "-i",
                "PATH=" + home.resolve("bin") + ":" + System.getenv("PATH"),
                "JAVA_HOME=" + System.getProperty("java.home"),
                "FLUXKEEPER_CONNECT=" + server.clientAddress(),
                "ADMIN=" + server.adminAddress().orElseThrow(),
                "TOKEN=" + server.dataDirectory().toAbsolutePath().resolve("operator.token"),
                "bash",
                file);
    }

    Result script(String script) throws IOException {
        ChildProcess process = startScript(script);
        return new Result(process.awaitExit(SOON), process.output());
    }

    /** Returns the contents of a file in the scripts' directory; null if it does not exist. */
    String file(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file) ? Files.readString(file) : null;
    }

    void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }
}
