package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.SplitDirectories;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.MirroredState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Writes a state beside the data directory's files, so that a crash leaves the peer with all of it or none. */
record Staging(ServerConfig config) {
    private static final String UNFINISHED = "take-over.unfinished";
    private static final String FINISHED = "take-over.finished";

    /** Writes the state, replacing an earlier attempt, and returns its digest. */
    long write(MirroredState state) throws IOException {
        discard();
        return restoration().adopt(state, state.timeMillis()).digest();
    }

    /** Loads the written state as the peer would. */
    void load() throws IOException {
        restoration().open().close();
    }

    private Restoration restoration() throws IOException {
        DiskFiles files = new DiskFiles(new DiskFiles(config.data()).path(UNFINISHED));
        // Adopting a final state does not use the time.
        return new Restoration(
                SplitDirectories.of(files, new DiskFiles(journal()).path(UNFINISHED)),
                new MvStateStores(files, config.id()),
                new Restoration.Options(config.id(), config.consensus(), 0, new SecureRandom().nextInt()));
    }

    private Path journal() {
        return Objects.requireNonNullElse(config.journalDirectory(), config.data());
    }

    /** Makes the written state the peer's. The rename is the commit point. */
    void commit() throws IOException {
        new DiskFiles(journal()).syncDirectory();
        DiskFiles data = new DiskFiles(config.data());
        data.rename(UNFINISHED, FINISHED);
        data.syncDirectory();
        finishCommit();
    }

    /** Moves committed files into place, if there are any. */
    void finishCommit() throws IOException {
        if (Files.exists(config.data().resolve(FINISHED))) {
            moveUp(journal(), UNFINISHED);
            moveUp(config.data(), FINISHED);
        }
    }

    private static void moveUp(Path parent, String name) throws IOException {
        for (Path file : filesIn(parent.resolve(name))) {
            Files.move(file, parent.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        new DiskFiles(parent).syncDirectory();
        Files.deleteIfExists(parent.resolve(name));
    }

    void discard() throws IOException {
        for (Path directory :
                List.of(config.data().resolve(UNFINISHED), journal().resolve(UNFINISHED))) {
            for (Path file : filesIn(directory)) {
                Files.delete(file);
            }
            Files.deleteIfExists(directory);
        }
    }

    /** Whether a peer has run in these directories, or a state has been committed. */
    boolean hasPeerData() throws IOException {
        return Files.exists(config.data().resolve(FINISHED))
                || Stream.concat(filesIn(config.data()).stream(), filesIn(journal()).stream())
                        .filter(Files::isRegularFile)
                        .anyMatch(file -> file.getFileName().toString().matches("(journal|state)[.-].*"));
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
