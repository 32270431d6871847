package io.fluxkeeper.server.migration;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Reads the snapshots and transaction logs of a stopped ZooKeeper server, or a copy of them. */
final class ZooKeeperData {
    /** The subdirectory of dataDir and dataLogDir that holds the files. */
    static final String INNER = "version-2";

    static final String CURRENT_EPOCH = "currentEpoch";

    private static final String SNAPSHOT = SnapshotFile.PREFIX;
    static final String LOG = "log.";
    private static final int BUFFER_BYTES = 1 << 20;

    private final Path dataDir;
    private final Path logDir;
    private final List<Path> snapshots;
    private final List<Path> logs;
    private final boolean acceptLoss;
    private final Consumer<String> notes;

    /**
     * @param data ZooKeeper's dataDir
     * @param logs ZooKeeper's dataLogDir; null if it has none
     * @param acceptLoss whether signs of missing transactions are warnings instead of errors
     * @param notes receives the warnings
     */
    ZooKeeperData(Path data, @Nullable Path logs, boolean acceptLoss, Consumer<String> notes) throws IOException {
        this.dataDir = inner(data);
        this.logDir = logs == null ? dataDir : inner(logs);
        this.snapshots = files(dataDir, SNAPSHOT);
        this.logs = files(logDir, LOG);
        this.acceptLoss = acceptLoss;
        this.notes = notes;
    }

    private static Path inner(Path directory) {
        return Files.isDirectory(directory.resolve(INNER)) ? directory.resolve(INNER) : directory;
    }

    static long epochOf(long zxid) {
        return zxid >>> Integer.SIZE;
    }

    /** Lists the files with that prefix, sorted by the zxid in their names. */
    static List<Path> files(Path directory, String prefix) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> zxidOf(file, prefix) >= 0 && !file.endsWith(ZooKeeperFence.NAME))
                    .sorted(Comparator.comparingLong(file -> zxidOf(file, prefix)))
                    .toList();
        }
    }

    /** Returns the zxid in the file's name, or -1 if the name does not match. */
    static long zxidOf(Path file, String prefix) {
        String name = file.getFileName().toString();
        String number = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
        int end = number.indexOf('.');
        try {
            return Long.parseUnsignedLong(end < 0 ? number : number.substring(0, end), 16);
        } catch (NumberFormatException notAZxid) {
            return -1;
        }
    }

    static long newestZxid(List<Path> files, String prefix) {
        return files.isEmpty() ? 0 : zxidOf(files.get(files.size() - 1), prefix);
    }

    /** Loads the newest intact snapshot, if there is one, and replays the logs after it. */
    ZooKeeperTree read() throws IOException {
        ZooKeeperTree snapshot = readNewestSnapshot();
        if (snapshot == null && logs.isEmpty()) {
            throw new IOException("found no intact ZooKeeper snapshot in " + dataDir + " and no transaction log in "
                    + logDir + ": pass the dataDir from zoo.cfg");
        }
        if (logs.isEmpty()) {
            reportPossibleLoss("there is no transaction log in " + logDir + ", so the latest writes would be missing");
        } else if (!Files.isSameFile(dataDir, logDir)
                && newestZxid(files(dataDir, LOG), LOG) >= newestZxid(logs, LOG)) {
            reportPossibleLoss(dataDir + " has transaction logs too, and the logs in " + logDir + " are no newer");
        }
        // There may be no snapshot: ZooKeeper 3.4 writes its first one only after snapCount transactions.
        ZooKeeperTree tree = snapshot == null ? new ZooKeeperTree() : snapshot;
        replay(tree);
        if (snapshot == null && tree.loggedDigest == null && epochOf(zxidOf(logs.get(0), LOG)) > 1) {
            reportPossibleLoss("there is no intact snapshot in " + dataDir + ", and no log of the first epoch");
        }
        checkEpoch(epochOf(tree.last));
        return tree;
    }

    @Nullable ZooKeeperTree readNewestSnapshot() throws IOException {
        for (int i = snapshots.size() - 1; i >= 0; i--) {
            Path snapshot = snapshots.get(i);
            try (InputStream in = open(snapshot)) {
                ZooKeeperTree tree = new ZooKeeperTree();
                tree.last = zxidOf(snapshot, SNAPSHOT);
                SnapshotFile.read(in, tree.sessions::put, tree::put);
                return tree;
            } catch (DamagedFileException | EOFException | ZipException damaged) {
                notes.accept(snapshot.getFileName() + " is incomplete or damaged; using older files");
            }
        }
        return null;
    }

    /** Returns the logs from the last one that begins at or before the zxid. */
    static List<Path> logsFrom(long zxid, List<Path> logs) {
        int first = 0;
        for (int i = 0; i < logs.size(); i++) {
            first = zxidOf(logs.get(i), LOG) <= zxid ? i : first;
        }
        return logs.subList(first, logs.size());
    }

    private void replay(ZooKeeperTree tree) throws IOException {
        LogReplay replay = new LogReplay(tree);
        for (Path log : logsFrom(tree.last, logs)) {
            try (InputStream in = open(log)) {
                if (!replay.replay(in, zxidOf(log, LOG))) {
                    notes.accept(log.getFileName() + " ends with a partially written transaction");
                }
            } catch (DamagedFileException damaged) {
                throw new IOException(
                        log + " is damaged (" + damaged.getMessage() + "): use another server's files", damaged);
            }
        }
        String problem = replay.finish(newestZxid(snapshots, SNAPSHOT));
        if (problem != null) {
            reportPossibleLoss(problem);
        }
    }

    /**
     * Warns if the server reached a later epoch than the imported data. This is not an error, because stopping the
     * servers one by one can start an epoch that has no transactions.
     */
    private void checkEpoch(long imported) throws IOException {
        Path file = dataDir.resolve(CURRENT_EPOCH);
        String epoch = Files.isRegularFile(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
                : "";
        if (epoch.matches("\\d{1,10}") && Long.parseLong(epoch) > imported) {
            notes.accept("warning: the server reached epoch " + epoch + ", but the logs end in epoch " + imported
                    + "; if it accepted writes after that epoch, logs are missing");
        }
    }

    private void reportPossibleLoss(String reason) throws IOException {
        if (!acceptLoss) {
            throw new IOException(reason + ": pass the dataLogDir from zoo.cfg as --logs if one is set, copy the"
                    + " files again (snapshots first, then logs), or use another server's files; --accept-loss"
                    + " imports the incomplete data");
        }
        notes.accept("warning: " + reason);
    }

    static InputStream open(Path file) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES);
        String name = file.getFileName().toString();
        if (name.endsWith(".snappy")) {
            return new BufferedInputStream(new SnappyFile(in), BUFFER_BYTES);
        }
        return name.endsWith(".gz") ? new BufferedInputStream(new GZIPInputStream(in), BUFFER_BYTES) : in;
    }
}
