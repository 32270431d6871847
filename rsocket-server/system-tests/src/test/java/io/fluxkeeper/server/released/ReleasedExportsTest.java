package io.fluxkeeper.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.tool.Tools;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The exports of the last release are imported whole, so that a new export has the same lines. */
class ReleasedExportsTest {
    /** The fields that the last release did not write. */
    private static final String ADDED = ",\"(acl\":\"world:anyone:cdrwa\"|container\":true|ttlMillis\":\\d+)";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"export.jsonl, export /app", "export-acl.jsonl, export --strict /app"})
    void jsonLinesAreImportedWhole(String name, String export) throws IOException {
        Path file = ReleasedPrograms.file(name);
        try (SinglePeerEnsemble peer = new SinglePeerEnsemble()) {
            CliTranscript.output(
                    "import --acl " + file, peer.server().clientAddress().toString());

            assertExports(peer, export, file);
        }
    }

    @Test
    void zooKeepersFilesAreImportedWhole() throws IOException, Tools.FailedException {
        Tools tools = new Tools(new PrintStream(OutputStream.nullOutputStream()));
        Path backup = directory.resolve("backup");
        Path data = directory.resolve("data");
        String files = ReleasedPrograms.file("export-zookeeper").toString();
        // An export is a snapshot without a transaction log, which the import accepts only with this option.
        tools.run("import-zookeeper", new String[] {files, "--accept-loss", "--out", backup.toString()});
        tools.run("restore", new String[] {backup.toString(), "--clients-stopped", "--data", data.toString()});

        try (SinglePeerEnsemble peer = new SinglePeerEnsemble(data)) {
            assertExports(peer, "export --strict /app", ReleasedPrograms.file("export-acl.jsonl"));
        }
    }

    private static void assertExports(SinglePeerEnsemble peer, String command, Path expected) throws IOException {
        List<String> lines =
                CliTranscript.output(command, peer.server().clientAddress().toString());
        assertThat(lines.stream().map(line -> line.replaceAll(ADDED, "")).toList())
                .isNotEmpty()
                .isEqualTo(Files.readAllLines(expected));
    }
}
