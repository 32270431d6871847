package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.tree.WriteAuthorizer;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Follows the files of a running ZooKeeper server, and holds the state that a restart of that server would load. */
public final class ZooKeeperMirror {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Path dataDir;
    private final Path logDir;
    private ZooKeeperTree tree = new ZooKeeperTree();

    /** Null if the tree must be loaded again. */
    private @Nullable LogReplay replay;

    /** The log that is being followed; null before the first one. */
    private @Nullable Path log;

    /** The name and size of the newest snapshot at the last load. An incomplete one is tried again when it grows. */
    private String triedSnapshot = "";

    public ZooKeeperMirror(Path dataDir, Path logDir) {
        this.dataDir = dataDir.resolve(ZooKeeperData.INNER);
        this.logDir = logDir.resolve(ZooKeeperData.INNER);
    }

    /** The last zxid in the files. Its transaction may be uncommitted. */
    public long zxid() {
        return tree.last;
    }

    /** Reads the epoch with which the server would vote. A standalone server does not store one. */
    public long epoch() throws IOException {
        Path file = dataDir.resolve(ZooKeeperData.CURRENT_EPOCH);
        String stored = Files.notExists(file)
                ? "0"
                : Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        if (!stored.matches("\\d{1,10}")) {
            throw new IOException(file + " is damaged");
        }
        return Math.max(Long.parseLong(stored), ZooKeeperData.epochOf(tree.last));
    }

    /**
     * Applies the transactions that ZooKeeper has logged since the last call.
     *
     * @param stopped whether the server has stopped, so that a damaged log can be told from one that is being written
     */
    public void catchUp(boolean stopped) throws IOException {
        // List the snapshots first, so that the logs have reached an ordinary snapshot when they are read.
        List<Path> snapshots = ZooKeeperData.files(dataDir, SnapshotFile.PREFIX);
        if (snapshots.isEmpty()) {
            throw noSnapshot();
        }
        Path newest = snapshots.get(snapshots.size() - 1);
        String snapshot = newest + " " + Files.size(newest);
        LogReplay current = replay;
        replay = null; // a failure may leave a transaction half applied
        if (current != null && !isTruncated(current)) {
            readLogs(current, stopped);
            // A snapshot that the logs do not lead to has come from the leader, and replaces the tree.
            if (snapshot.equals(triedSnapshot)
                    || current.hasPassed(ZooKeeperData.zxidOf(newest, SnapshotFile.PREFIX))) {
                replay = current;
                return;
            }
        }
        triedSnapshot = snapshot;
        load(stopped);
    }

    /** ZooKeeper truncates by shortening one log and deleting the later ones, and never appends to that log again. */
    private boolean isTruncated(LogReplay current) throws IOException {
        return log != null && (Files.notExists(log) || Files.size(log) < current.offset());
    }

    private void load(boolean stopped) throws IOException {
        tree.znodes.clear(); // makes room for the new tree
        log = null;
        ZooKeeperTree loaded = new ZooKeeperData(dataDir, logDir, false, incomplete -> {}).readNewestSnapshot();
        if (loaded == null) {
            throw noSnapshot();
        }
        tree = loaded;
        LogReplay fresh = new LogReplay(tree);
        readLogs(fresh, stopped);
        replay = fresh;
    }

    private IOException noSnapshot() {
        return new IOException("there is no intact ZooKeeper snapshot in " + dataDir);
    }

    private void readLogs(LogReplay into, boolean stopped) throws IOException {
        long from = log == null ? tree.last : ZooKeeperData.zxidOf(log, ZooKeeperData.LOG);
        List<Path> logs = ZooKeeperData.logsFrom(from, ZooKeeperData.files(logDir, ZooKeeperData.LOG));
        for (int i = 0; i < logs.size(); i++) {
            Path next = logs.get(i);
            if (!next.equals(log)) {
                into.begin(ZooKeeperData.zxidOf(next, ZooKeeperData.LOG));
                log = next;
            }
            try (InputStream in = Files.newInputStream(next)) {
                in.skipNBytes(into.offset());
                into.resume(new BufferedInputStream(in, BUFFER_BYTES), stopped || i < logs.size() - 1);
            } catch (DamagedFileException damaged) {
                throw new IOException(next + " is damaged (" + damaged.getMessage() + ")", damaged);
            }
        }
    }

    /**
     * Verifies and converts the state. The result is valid until the next {@link #catchUp}.
     *
     * @param settings the ensemble settings that differ from the defaults
     * @throws IOException if transactions are missing, or ZooKeeper's digest does not match
     */
    public MirroredState convert(Map<String, Long> settings) throws IOException {
        String problem =
                Objects.requireNonNull(replay, "catchUp must succeed first").verify();
        if (problem != null) {
            replay = null;
            throw new IOException(problem);
        }
        // Each server updates this znode on its own, which would make equal states differ.
        ZooKeeperZnode config = tree.znodes.get(WriteAuthorizer.CONFIG);
        if (config != null) {
            config.mtime = 0;
            config.mzxid = 0;
            config.version = 0;
        }
        try {
            return new MirroredState(tree, new ZooKeeperConversion(tree, tree.sessions, settings));
        } catch (IllegalArgumentException refused) {
            throw new IOException(refused.getMessage(), refused);
        }
    }
}
