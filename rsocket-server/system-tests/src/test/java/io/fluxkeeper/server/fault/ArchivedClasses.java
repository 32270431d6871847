package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A class data sharing archive of the packaged jar, like the one that {@code bin/archive-classes} creates. It halves
 * the startup time of the hundreds of peers that tests start.
 */
final class ArchivedClasses {
    private static final Path ARCHIVE = ServerProcess.JAR.resolveSibling("peer-classes.jsa");
    private static final Path WORK = ServerProcess.JAR.resolveSibling("peer-classes");

    private ArchivedClasses() {}

    /** Returns the JVM options that use the archive. Rebuilds the archive first if the jar is newer. */
    static synchronized List<String> options() {
        Path turn = ARCHIVE.resolveSibling("peer-classes.lock"); // other test JVMs run concurrently
        try (FileChannel file = FileChannel.open(turn, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = file.lock()) {
            if (!Files.exists(ARCHIVE)
                    || Files.getLastModifiedTime(ARCHIVE).compareTo(Files.getLastModifiedTime(ServerProcess.JAR)) < 0) {
                write();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return quietly("-XX:SharedArchiveFile=" + ARCHIVE);
    }

    /** Creates the archive from a peer that has taken part in a three-peer election and served a client. */
    private static void write() throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(WORK), "ensemble");
        Path written = directory.resolve("written.jsa");
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory)
                .started(peer ->
                        peer.classesBy(peer.id == 3 ? quietly("-XX:ArchiveClassesAtExit=" + written) : List.of()))) {
            ensemble.awaitServing();
            FluxkeeperClient client = ensemble.connectTo(ensemble.peer(3));
            client.raw()
                    .create("/written", new byte[1_000])
                    .then(client.raw().get("/written"))
                    .block(SOON);
            client.close().block(SOON);
            ensemble.peer(3).terminate();
        }
        Files.move(written, ARCHIVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private static List<String> quietly(String option) {
        return List.of(option, "-Xlog:disable", "-Xlog:all=error:stderr");
    }
}
