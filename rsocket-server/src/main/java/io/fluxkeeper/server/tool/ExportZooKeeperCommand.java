package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.migration.Tool;
import io.fluxkeeper.server.migration.ZooKeeperExport;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fluxkeeper server export-zookeeper BACKUP --out DIR}: converts a backup into ZooKeeper's data files. */
@Command(
        name = "fluxkeeper server export-zookeeper",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Converts a backup into a data directory for ZooKeeper 3.9,",
            "and reports what is not exported and which settings ZooKeeper needs.",
            ""
        },
        footer = {"", "Exit codes: 0 done, 1 failed, 2 wrong usage."})
final class ExportZooKeeperCommand extends Tool {
    static final String NAME = "export-zookeeper";

    @Parameters(index = "0", paramLabel = "BACKUP", description = "A file written by `fluxkeeper backup`.")
    private Path file = Path.of("");

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "ZooKeeper's dataDir. Its version-2 subdirectory must be empty or absent. Default:"
                    + " ${DEFAULT-VALUE}.")
    private Path out = Path.of("zookeeper-data");

    @Option(names = "--dry-run", description = "Only print the report.")
    private boolean dryRun;

    @Option(
            names = "--accept-loss",
            description = "If a znode's data was lost before the backup, export the znode with empty data instead"
                    + " of failing.")
    private boolean acceptLoss;

    @Override
    public void run(TerminalOutput console) throws IOException, InterruptedException {
        requireNamed(out);
        if (!dryRun) {
            ZooKeeperExport.requireUnused(out);
        }
        BackupFile backup = new BackupFile(file);
        ZooKeeperExport export = new ZooKeeperExport(backup, System.currentTimeMillis());
        export.report().forEach(console::println);
        if (dryRun) {
            return;
        }
        try (BackupBlobs blobs = new BackupBlobs()) {
            backup.read(chunk -> {
                export.forEachZnode(chunk, (path, znode) -> blobs.select(znode));
                blobs.accept(chunk);
            });
            Path written = export.writeTo(
                    out, (path, znode) -> blobs.isLost(znode) ? replaceLost(path, console) : blobs.dataOf(path, znode));
            console.println("wrote and verified " + written + "; on every ZooKeeper server, move version-2 out of"
                    + " dataDir and dataLogDir, copy the exported version-2 into dataDir, and make ZooKeeper's user"
                    + " its owner");
        }
    }

    private byte[] replaceLost(ZnodePath path, TerminalOutput console) throws IOException {
        String lost = "the data of " + path + " was lost before the backup was taken";
        if (!acceptLoss) {
            throw new IOException(lost + "; --accept-loss exports such znodes with empty data");
        }
        console.println("warning: " + lost);
        return new byte[0];
    }
}
