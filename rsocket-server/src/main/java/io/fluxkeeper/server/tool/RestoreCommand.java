package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.SplitDirectories;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.Tool;
import io.fluxkeeper.server.process.Flags;
import io.fluxkeeper.server.process.ProcessLogging;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fluxkeeper server restore FILE}: restores a backup into the data directory of a stopped peer. */
@Command(
        name = "fluxkeeper server restore",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Restores a backup into the empty data directory of a stopped peer.",
            "Pass the options that the peer will start with.",
            ""
        },
        footer = {"", "Exit codes: 0 done, 1 failed, 2 wrong usage or configuration."})
public final class RestoreCommand extends Tool {
    public static final String NAME = "restore";

    @Parameters(index = "0", paramLabel = "FILE", description = "A backup, or the output of import-zookeeper.")
    private Path backup = Path.of("");

    @Option(
            names = "--clients-stopped",
            description = "No client of the old ensemble still runs. Otherwise the restored peer first waits for the"
                    + " longest session timeout, so that old lock holders have stopped.")
    private boolean clientsStopped;

    @Mixin
    private Flags flags = new Flags();

    @Override
    public void run(TerminalOutput out) {
        ConfigText text = flags.toText(warning -> out.println("warning: " + warning));
        ProcessLogging.selectFormat(text);
        ServerConfig config = ServerConfig.of(text);
        ProcessLogging.reload();
        out.println("fluxkeeper: " + restore(config, backup, clientsStopped));
    }

    /**
     * Restores the backup, and blocks until the restored data is durable.
     *
     * @return the message for the operator
     * @throws StartException if the restore fails
     */
    public static String restore(ServerConfig config, Path file, boolean clientsStopped) {
        Restoration.Options options = new Restoration.Options(
                config.id(), config.consensus(), System.currentTimeMillis(), new SecureRandom().nextInt());
        try {
            DiskFiles files = new DiskFiles(config.data());
            StateMeta meta = new Restoration(
                            SplitDirectories.of(files, config.journalDirectory()),
                            new MvStateStores(files, config.id()),
                            options)
                    .run(new BackupFile(file), clientsStopped);
            return "restored the state at " + meta.applied() + " into " + config.data()
                    + ". Once the old peers are stopped, start peer " + config.id() + " with --consensus="
                    + config.consensus()
                    + (clientsStopped
                            ? ""
                            : "; it serves after the longest session timeout, when old lock holders have stopped")
                    + (config.isAlone()
                            ? ""
                            : ". Then start the other peers; their data directories must be empty or restored"
                                    + " from the same backup")
                    + ". To use the other consensus algorithm, empty the data directory and restore again with a"
                    + " different --consensus";
        } catch (DataDirectoryException refused) {
            throw new StartException(String.valueOf(refused.getMessage()), refused);
        } catch (IOException failure) {
            throw new StartException(file + " cannot be restored: " + Tools.describe(failure), failure);
        }
    }
}
