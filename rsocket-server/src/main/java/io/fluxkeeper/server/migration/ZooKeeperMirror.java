package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.tree.WriteAuthorizer;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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

    /** Null if the tree has changed since it was last converted. */
    private @Nullable MirroredState converted;

    /** Whether the tree has been verified since it last changed. */
    private boolean verified;

    public ZooKeeperMirror(Path dataDir, Path logDir) {
        this.dataDir = dataDir.resolve(ZooKeeperData.INNER);
        this.logDir = logDir.resolve(ZooKeeperData.INNER);
    }

    /** The directories of the snapshots and of the logs. */
    public List<Path> directories() {
        return List.of(dataDir, logDir);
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
        onChange();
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
                onChange(); // the log's name can reveal a gap
            }
            try {
                resume(into, next, stopped || i < logs.size() - 1);
            } catch (DamagedFileException damaged) {
                throw describe(next, damaged);
            }
        }
    }

    private void resume(LogReplay into, Path file, boolean closed) throws IOException {
        long before = into.offset();
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(before);
            into.resume(new BufferedInputStream(in, BUFFER_BYTES), closed);
        } finally {
            if (into.offset() != before) {
                onChange();
            }
        }
    }

    private void onChange() {
        converted = null;
        verified = false;
    }

    private static IOException describe(Path file, DamagedFileException damaged) {
        return new IOException(
                file + " is damaged (" + damaged.getMessage()
                        + "); if the other servers have a quorum, stop this one, move its version-2 directories away, and start it again",
                damaged);
    }

    /**
     * Fails if the log continues after an unreadable transaction. This holds for a running server too: it writes in
     * order, so a transaction that was only unfinished is readable once later bytes have been seen.
     */
    public void requireIntactEnd() throws IOException {
        LogReplay current = Objects.requireNonNull(replay, "catchUp must succeed first");
        Path file = log;
        if (file == null) {
            return;
        }
        replay = null; // a failure may leave a transaction half applied
        try {
            resume(current, file, true);
        } catch (DamagedFileException suspected) {
            long unreadable = current.offset();
            resume(current, file, false);
            if (current.offset() == unreadable) {
                throw describe(file, suspected);
            }
        }
        replay = current;
    }

    /**
     * Verifies and converts the state. The result is valid until the next {@link #catchUp}, and is reused while the tree is unchanged.
     *
     * @param settings the ensemble settings that differ from the defaults
     * @throws IOException if transactions are missing, or ZooKeeper's digest does not match
     */
    public MirroredState convert(Map<String, Long> settings) throws IOException {
        if (converted == null || replay == null) {
            converted = verifyAndConvert(tree);
            tree.trackChanges();
        }
        try {
            return converted.with(settings);
        } catch (IllegalArgumentException refused) {
            throw new IOException(refused.getMessage(), refused);
        }
    }

    /**
     * Verifies the whole state, but converts only the sessions, and the znodes that have changed since the last
     * {@link #convert}, with their ancestors. Returns null if the tree has been loaded again since.
     */
    public @Nullable MirroredState convertChanges() throws IOException {
        ZooKeeperTree changes = tree.changes();
        return changes == null ? null : verifyAndConvert(changes);
    }

    private MirroredState verifyAndConvert(ZooKeeperTree part) throws IOException {
        long start = System.nanoTime();
        LogReplay current = Objects.requireNonNull(replay, "catchUp must succeed first");
        String problem = verified ? null : current.verify();
        if (problem != null) {
            replay = null;
            throw new IOException(problem);
        }
        verified = true;
        // Each server updates this znode on its own, which would make equal states differ.
        ZooKeeperZnode config = tree.znodes.get(WriteAuthorizer.CONFIG);
        if (config != null) {
            config.mtime = 0;
            config.mzxid = 0;
            config.version = 0;
        }
        try {
            ZooKeeperConversion conversion = new ZooKeeperConversion(part, part.sessions);
            return new MirroredState(
                    part,
                    conversion,
                    Duration.ofNanos(System.nanoTime() - start),
                    ZooKeeperConversion.settings(Map.of()));
        } catch (IllegalArgumentException refused) {
            throw new IOException(refused.getMessage(), refused);
        }
    }
}
