package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.SplitDirectories;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;

/** {@code fluxkeeper server restore FILE}: restores a backup into the data directory of a stopped peer. */
public final class RestoreCommand {
    public static final String NAME = "restore";

    private final ServerConfig config;

    public RestoreCommand(ServerConfig config) {
        this.config = config;
    }

    /**
     * Blocks until the restored data is durable.
     *
     * @return the message for the operator
     * @throws StartException if the restore fails
     */
    public String run(Path file) {
        Restoration.Options options = new Restoration.Options(
                config.id(), config.consensus(), System.currentTimeMillis(), new SecureRandom().nextInt());
        try {
            DiskFiles files = new DiskFiles(config.data());
            StateMeta meta = new Restoration(
                            SplitDirectories.of(files, config.journalDirectory()),
                            new MvStateStores(files, config.id()),
                            options)
                    .run(new BackupFile(file));
            return "restored the state at " + meta.applied() + " into " + config.data() + ": start peer " + config.id()
                    + " now with --consensus=" + config.consensus()
                    + (config.isAlone()
                            ? ""
                            : ", and the others with empty data directories or restored from the same backup")
                    + ". For the other algorithm, empty the directory and restore with that --consensus";
        } catch (DataDirectoryException refused) {
            throw new StartException(String.valueOf(refused.getMessage()), refused);
        } catch (IOException cannot) {
            throw new StartException(file + " cannot be restored: " + Tools.describe(cannot), cannot);
        }
    }
}
