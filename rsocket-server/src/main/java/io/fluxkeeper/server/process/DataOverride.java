package io.fluxkeeper.server.process;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * Checks a {@code --data} flag that overrides {@code data:} in the configuration file. Service units pass this flag. An
 * operator might move the data and update only the file, so that the flag still names the old directory. Without this
 * check, the peer would then start with an empty tree.
 */
public final class DataOverride {
    /** Every data directory that has been used contains this file, even if the journal is elsewhere. */
    private static final String MARKER = "journal.state";

    private DataOverride() {}

    /**
     * Checks that {@code --data} does not point to an empty directory while this peer's data is in the configured
     * directory.
     *
     * @param inFile the data directory named in the configuration file
     * @throws ConfigException if that directory has this peer's data and the flag's directory has none
     */
    public static void check(ServerConfig config, Path inFile) {
        if (!hasData(inFile) || isSame(config.data(), inFile) || belongsToAnotherPeer(config, inFile)) {
            return;
        }
        String advice = "To use " + inFile
                + ", remove --data from the command (with systemd, remove it from ExecStart and"
                + " add the directory to ReadWritePaths). To use " + config.data() + ", remove the 'data' key"
                + " from the configuration file";
        if (!hasData(config.data())) {
            throw new ConfigException("data: --data points to " + config.data()
                    + ", which has no data, but the configuration file points to " + inFile + ", which does. "
                    + advice);
        }
        LoggerFactory.getLogger(DataOverride.class)
                .warn("--data overrides 'data' in the configuration file, and both directories have data. {}", advice);
    }

    private static boolean hasData(Path directory) {
        return Files.exists(directory.resolve(MARKER));
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }

    /**
     * Whether a peer with a different id wrote this directory. That is not a mistake: several peers on one machine may
     * share a configuration file, and each pass its own directory with {@code --data}.
     */
    private static boolean belongsToAnotherPeer(ServerConfig config, Path directory) {
        try {
            PeerId writer = JournalRecovery.writerOf(new DiskFiles(directory));
            return writer != null && !writer.equals(config.id());
        } catch (IOException unknown) {
            return false;
        }
    }
}
