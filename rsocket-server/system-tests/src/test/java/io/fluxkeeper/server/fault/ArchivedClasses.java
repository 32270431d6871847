package io.fluxkeeper.server.fault;

import io.fluxkeeper.client.FluxkeeperClient;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** The packaged jar's classes as {@code bin/archive-classes} stores them. It halves each of the tests' hundreds of starts. */
final class ArchivedClasses {
    private static final Path ARCHIVE = ServerProcess.JAR.resolveSibling("peer-classes.jsa");
    private static final Path WORK = ServerProcess.JAR.resolveSibling("peer-classes");
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    private ArchivedClasses() {}

    /** The JVM's options that use the archive, which is written first if the jar is newer. */
    static synchronized List<String> options() throws IOException {
        Path turn = ARCHIVE.resolveSibling("peer-classes.lock"); // other test JVMs run beside this one
        try (FileChannel file = FileChannel.open(turn, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = file.lock()) {
            if (!Files.exists(ARCHIVE)
                    || Files.getLastModifiedTime(ARCHIVE).compareTo(Files.getLastModifiedTime(ServerProcess.JAR)) < 0) {
                write();
            }
        }
        return quietly("-XX:SharedArchiveFile=" + ARCHIVE);
    }

    /** From a peer that has elected a leader with two others, and served a client. */
    private static void write() throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(WORK), "ensemble");
        Path written = directory.resolve("written.jsa");
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory)
                .started(peer ->
                        peer.classesBy(peer.id == 3 ? quietly("-XX:ArchiveClassesAtExit=" + written) : List.of()))) {
            ensemble.awaitServing();
            FluxkeeperClient client = ensemble.connectTo(ensemble.peer(3));
            client.create("/written", new byte[1_000])
                    .then(client.get("/written"))
                    .block(PATIENCE);
            client.close().block(PATIENCE);
            ensemble.peer(3).terminate();
        }
        Files.move(written, ARCHIVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private static List<String> quietly(String option) {
        return List.of(option, "-Xlog:disable", "-Xlog:all=error:stderr");
    }
}
