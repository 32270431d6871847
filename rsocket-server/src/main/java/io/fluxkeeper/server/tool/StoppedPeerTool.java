package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.journal.SplitDirectories;
import io.fluxkeeper.server.migration.Tool;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Base class of the commands that read a stopped peer's data directory. They lock the directory, so that no peer can
 * start meanwhile.
 */
abstract class StoppedPeerTool extends Tool {
    private static final String LOCK = "peer.lock";

    @Parameters(index = "0", paramLabel = "DIR", description = "The data directory.")
    private Path directory = Path.of("");

    @Option(names = "--journal", paramLabel = "DIR", description = "The peer's journal.directory, if it is set.")
    private @Nullable Path journalDirectory;

    abstract void run(FileSystemPort files, PeerId peer, TerminalOutput out) throws IOException;

    @Override
    public final void run(TerminalOutput out) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory);
        }
        if (journalDirectory != null && !Files.isDirectory(journalDirectory)) {
            throw new IOException("there is no directory " + journalDirectory);
        }
        DiskFiles data = new DiskFiles(directory);
        FileSystemPort files = SplitDirectories.of(data, journalDirectory);
        Restoration.requireFinished(files);
        PeerId peer = JournalRecovery.writerOf(files);
        if (peer == null) {
            throw new IOException(directory + " is not a peer's data directory: it has no journal."
                    + " If the journal is elsewhere, pass --journal");
        }
        try (Closeable lock =
                Files.exists(data.path(LOCK)) ? data.tryLock(LOCK) : () -> {}) { // no lock file means no running peer
            if (lock == null) {
                throw new IOException("a peer is running on " + directory + ": stop the peer, or run this"
                        + " command on a copy of the directory");
            }
            run(files, peer, out);
        }
    }
}
