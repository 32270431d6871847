package io.fluxkeeper.server.released;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Fills a fresh peer, and exports it in each format. {@code write-programs} runs this with the classes of a release. */
final class ExportRecorder {

    /** Covers each field of an export: text, binary, empty, null and blob values, ACLs, and a counter that is ahead of its children. */
    private static final List<String> COMMANDS = List.of(
            "put /app/text Grüße,\"quoted\"",
            "put --file - /app/binary < \\0\\1\\2",
            "put --file - /app/empty < ",
            "create /app/null",
            "put /app/blob " + "0123456789".repeat(500),
            "create -p /app/naïve/deep/leaf x",
            "create --acl world:anyone:ra,digest:ann:bm90IGEgcmVhbCBwYXNzd29yZCE=:cdrwa,ip:10.0.0.0/8:rw /app/protected y",
            "create /app/jobs",
            "create -s /app/jobs/job- first",
            "create -s /app/jobs/job- second",
            "delete /app/jobs/job-0000000001");

    private ExportRecorder() {}

    /** @param args the folder to write to, a temporary folder, and the server's jar */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path folder = Path.of(args[0]);
        String backup = Path.of(args[1], "backup").toString();
        FluxkeeperServer server = FluxkeeperServer.builder()
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        String address = server.clientAddress().toString();
        Path token = server.dataDirectory().resolve("operator.token");
        CliTranscript.awaitNewestSettings(address);
        COMMANDS.forEach(command -> CliTranscript.output(command, address));
        Files.write(folder.resolve("export.jsonl"), CliTranscript.output("export /app", address));
        Files.write(folder.resolve("export-acl.jsonl"), CliTranscript.output("export --strict /app", address));
        tool(
                args[2],
                "backup",
                backup,
                "--admin",
                server.adminAddress().orElseThrow().toString(),
                "--token-file",
                token.toString());
        tool(
                args[2],
                "export-zookeeper",
                backup,
                "--out",
                folder.resolve("export-zookeeper").toString());
        server.stop().block(SOON);
        System.exit(0); // the event loops would keep the JVM alive
    }

    private static void tool(String jar, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("java", "-jar", jar));
        command.addAll(List.of(arguments));
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new IllegalStateException(command + " failed");
        }
    }
}
