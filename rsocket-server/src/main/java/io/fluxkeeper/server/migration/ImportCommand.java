package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fluxkeeper server import-zookeeper DIR --out FILE}: makes a backup of ZooKeeper's files, to be restored as any other. */
@Command(
        name = "fluxkeeper server import-zookeeper",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Reads the data directory of a ZooKeeper server that does not run, or a copy of one,",
            "and writes a backup that `fluxkeeper server restore FILE` makes an ensemble of.",
            ""
        },
        footer = {"", "Exit codes: 0 done, 1 it cannot be done, 2 wrong usage."})
public final class ImportCommand extends Tool {
    public static final String NAME = "import-zookeeper";

    private static final int SHOWN_MAX = 20;
    private static final int BUFFER_BYTES = 1 << 20;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description =
                    "dataDir of its zoo.cfg, or the version-2 in it; or the zoo.cfg itself: then prints a configuration of this"
                            + " service.")
    private Path data = Path.of("");

    @Option(names = "--logs", paramLabel = "DIR", description = "dataLogDir, if its zoo.cfg has one.")
    private @Nullable Path logs;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Where to write the backup; there must be no such file yet.")
    private @Nullable Path out;

    @Option(names = "--dry-run", description = "Only say what would come along, and what cannot.")
    private boolean dryRun;

    @Option(names = "--skip", description = "Leave out what cannot come along; else nothing is written.")
    private boolean skip;

    @Override
    public void run(TerminalOutput told) throws IOException, InterruptedException {
        if (Files.isRegularFile(data)) {
            if (out != null) {
                throw new IOException(data + " is a file: to write a backup, name the dataDir of ZooKeeper");
            }
            new ZooCfg(data).lines().forEach(told::println);
            return;
        }
        if (out == null && !dryRun) {
            throw new IOException("where to? Name a file by --out, or try it with --dry-run");
        }
        if (out != null) {
            NewFile.requireNone(out);
        }
        List<String> notes = new ArrayList<>();
        Conversion conversion = new Conversion(new ZooKeeperData(data, logs).read(notes));
        notes.forEach(told::println);
        told.println(conversion.znodes() + " znodes with " + conversion.bytes() + " bytes, as of zxid 0x"
                + Long.toHexString(conversion.last().value()));
        told.println(conversion.ephemerals + " ephemeral znodes stay behind, with their sessions");
        long tree = conversion.heapBytes();
        told.println("the tree takes " + mebibytes(tree) + " MiB of the heap: each peer needs -Xmx"
                + mebibytes(ReplicaConfig.Bounds.heapFor(tree)) + "m, and more for the tree to grow");
        List<String> problems = conversion.problems;
        problems.stream().limit(SHOWN_MAX).forEach(problem -> told.println("cannot come along: " + problem));
        if (problems.size() > SHOWN_MAX) {
            told.println("and " + (problems.size() - SHOWN_MAX) + " more");
        }
        Path file = out;
        if (dryRun || file == null) {
            return;
        }
        if (!problems.isEmpty() && !skip) {
            throw new IOException(problems.size() + " znodes cannot come along: --skip leaves them out");
        }
        NewFile.write(file, unfinished -> {
            try (OutputStream to = new BufferedOutputStream(Files.newOutputStream(unfinished), BUFFER_BYTES)) {
                conversion.writeTo(to);
            }
            try (InputStream written = new BufferedInputStream(Files.newInputStream(unfinished), BUFFER_BYTES)) {
                new BackupReader(written).read(chunk -> {});
            }
        });
        told.println(file + " is written and checked: restore it with fluxkeeper server restore " + file);
    }

    private static long mebibytes(long bytes) {
        return (bytes + (1 << 20) - 1) >> 20;
    }
}
