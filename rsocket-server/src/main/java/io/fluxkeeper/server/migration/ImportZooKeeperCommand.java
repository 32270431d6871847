package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.server.migration.zoocfg.ZooCfg;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code fluxkeeper server import-zookeeper DIR --out FILE}: converts ZooKeeper's data files into an ordinary backup.
 */
@Command(
        name = "fluxkeeper server import-zookeeper",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Reads the data directory of a stopped ZooKeeper server, or a copy of one,",
            "and writes a backup for `fluxkeeper server restore FILE`.",
            ""
        },
        footer = {"", "Exit codes: 0 done, 1 failed, 2 wrong usage."})
public final class ImportZooKeeperCommand extends Tool {
    public static final String NAME = "import-zookeeper";

    private static final int SHOWN_MAX = 20;
    private static final int BUFFER_BYTES = 1 << 20;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "ZooKeeper's dataDir, or its version-2 subdirectory. If you pass a zoo.cfg instead, the"
                    + " command prints the equivalent Fluxkeeper configuration.")
    private Path data = Path.of("");

    @Mixin
    private ZooCfg zooCfg = new ZooCfg();

    @Option(names = "--logs", paramLabel = "DIR", description = "ZooKeeper's dataLogDir, if zoo.cfg sets one.")
    private @Nullable Path logs;

    @Option(names = "--out", paramLabel = "FILE", description = "The backup file, which must not exist yet.")
    private @Nullable Path out;

    @Option(
            names = "--dry-run",
            description = "Only report what can and cannot be imported. Exits with 0 even if --skip is needed.")
    private boolean dryRun;

    @Option(names = "--skip", description = "Skip znodes that cannot be imported, instead of failing.")
    private boolean skip;

    @Option(
            names = "--accept-loss",
            description = "Import even if transactions may be missing, for example if there is a snapshot but no log.")
    private boolean acceptLoss;

    @Override
    public void run(TerminalOutput console) throws IOException, InterruptedException {
        if (Files.isRegularFile(data)) {
            if (out != null) {
                throw new UsageException(data + " is a file; to write a backup, pass ZooKeeper's dataDir instead");
            }
            zooCfg.convert(data).forEach(console::println);
            return;
        }
        if (out == null && !dryRun) {
            throw new UsageException(
                    Files.exists(data)
                            ? "no output file: pass --out FILE, or use --dry-run. To convert a zoo.cfg, name that file"
                            : data + " does not exist; pass a zoo.cfg, or ZooKeeper's dataDir with --out FILE");
        }
        if (out != null) {
            requireNamed(out);
            AtomicNewFile.requireAbsent(out);
        }
        ZooKeeperConversion conversion =
                new ZooKeeperConversion(new ZooKeeperData(data, logs, acceptLoss, console::println).read());
        console.println(conversion.znodes() + " znodes with " + conversion.bytes() + " bytes, as of zxid "
                + ZxidFormat.bothNotations(conversion.last()));
        console.println(conversion.ephemerals + " ephemeral znodes and their sessions are not imported");
        printSizing(conversion, console);
        printFirst("warning: ", conversion.pathWarnings(), console);
        printFirst("cannot import: ", conversion.problems, console);
        if (!conversion.rejected.isEmpty()) {
            String summary = "including descendants, " + conversion.rejected.size() + " znodes cannot be imported"
                    + (skip ? "" : "; use --skip to omit them");
            if (!skip && !dryRun) {
                throw new IOException(summary);
            }
            console.println(summary);
        }
        Path file = out;
        if (dryRun || file == null) {
            return;
        }
        AtomicNewFile.write(file, unfinished -> {
            try (OutputStream to = new BufferedOutputStream(Files.newOutputStream(unfinished), BUFFER_BYTES)) {
                conversion.writeTo(to);
            }
            try (InputStream written = new BufferedInputStream(Files.newInputStream(unfinished), BUFFER_BYTES)) {
                new BackupReader(written).read(chunk -> {});
            }
        });
        console.println("wrote and verified " + file + "; restore it with fluxkeeper server restore " + file
                + " and the peer's --config or flags");
    }

    private static void printFirst(String prefix, List<String> lines, TerminalOutput console) {
        lines.stream().limit(SHOWN_MAX).forEach(line -> console.println(prefix + line));
        if (lines.size() > SHOWN_MAX) {
            console.println("and " + (lines.size() - SHOWN_MAX) + " more");
        }
    }

    private static void printSizing(ZooKeeperConversion conversion, TerminalOutput console) {
        long tree = conversion.heapBytes();
        LargestWrite largest = conversion.largestWrite();
        long request = Math.min(largest.bytes(), FifoRequest.BYTES_MAX);
        // Add 1 to the factor, because the usable heap can be a little smaller than -Xmx.
        long heap = Math.max(ReplicaConfig.Bounds.heapFor(tree), request * (MemoryBudgets.HEAP_PER_REQUEST_BYTE + 1));
        console.println("the tree takes " + mebibytes(tree) + " MiB of the heap: each peer needs -Xmx" + mebibytes(heap)
                + "m, plus room for the tree to grow");
        if (largest.exceedsDefault()) {
            console.println("set zookeeper.requestBytesMax to at least " + request + ", so that clients can rewrite "
                    + largest.path());
        }
    }

    private static long mebibytes(long bytes) {
        return (bytes + (1 << 20) - 1) >> 20;
    }
}
