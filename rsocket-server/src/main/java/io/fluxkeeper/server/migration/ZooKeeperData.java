package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.znode.Acl;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.Adler32;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Reads the snapshots and transaction logs of a stopped ZooKeeper server, or a copy of them. */
final class ZooKeeperData {
    private static final int SNAPSHOT_MAGIC = 0x5a4b534e; // ZKSN
    private static final int LOG_MAGIC = 0x5a4b4c47; // ZKLG
    private static final int FORMAT = 2;
    private static final String SNAPSHOT = "snapshot.";
    private static final String LOG = "log.";

    /** The subdirectory of dataDir and dataLogDir that holds the files. */
    private static final String INNER = "version-2";

    private static final int OPEN_ACL = -1;
    private static final int BUFFER_BYTES = 1 << 20;

    private final List<Path> snapshots;
    private final List<Path> logs;

    /**
     * @param data ZooKeeper's dataDir
     * @param logs ZooKeeper's dataLogDir; null if it has none
     * @throws IOException if the snapshots or the logs are missing
     */
    ZooKeeperData(Path data, @Nullable Path logs) throws IOException {
        this.snapshots = files(data, SNAPSHOT);
        this.logs = files(logs == null ? data : logs, LOG);
        if (snapshots.isEmpty()) {
            throw new IOException(
                    "no ZooKeeper " + SNAPSHOT + "* file found in " + data + " or its " + INNER + " subdirectory");
        }
        if (logs == null && this.logs.isEmpty()) {
            throw new IOException("there is no transaction log in " + data + ", so the latest writes would be missing:"
                    + " pass the dataLogDir from zoo.cfg as --logs");
        }
    }

    /** Lists the files with that prefix, sorted by the zxid in their names. */
    private static List<Path> files(Path directory, String prefix) throws IOException {
        Path inner = directory.resolve(INNER);
        try (Stream<Path> all = Files.list(Files.isDirectory(inner) ? inner : directory)) {
            return all.filter(file -> zxidOf(file, prefix) >= 0)
                    .sorted(Comparator.comparingLong(file -> zxidOf(file, prefix)))
                    .toList();
        }
    }

    /** Returns the zxid in the file's name, or -1 if the name does not match. */
    private static long zxidOf(Path file, String prefix) {
        String name = file.getFileName().toString();
        String number = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
        int end = number.indexOf('.');
        try {
            return Long.parseUnsignedLong(end < 0 ? number : number.substring(0, end), 16);
        } catch (NumberFormatException another) {
            return -1;
        }
    }

    /**
     * Loads the newest intact snapshot and replays the logs after it.
     *
     * @param notes receives a line for each file or entry that was skipped
     */
    ZooKeeperTree read(List<String> notes) throws IOException {
        for (int i = snapshots.size() - 1; i >= 0; i--) {
            Path snapshot = snapshots.get(i);
            ZooKeeperTree tree;
            try {
                tree = readSnapshot(snapshot);
            } catch (DamagedFileException | EOFException | ZipException damaged) {
                notes.add(snapshot.getFileName() + " is incomplete or damaged; using an older snapshot");
                continue;
            }
            replay(tree, zxidOf(snapshot, SNAPSHOT), notes);
            long known = Math.max(tree.highestZxid(), zxidOf(snapshots.get(snapshots.size() - 1), SNAPSHOT));
            if (known > tree.last && (int) known != 0) { // a zxid with counter 0 only marks a new epoch
                throw missing(tree.last, known);
            }
            return tree;
        }
        throw new IOException("no intact snapshot found; the newest is " + snapshots.get(snapshots.size() - 1));
    }

    private static ZooKeeperTree readSnapshot(Path file) throws IOException {
        Adler32 sum = new Adler32();
        try (InputStream in = open(file)) {
            JuteFileReader reader = new JuteFileReader(new CheckedInputStream(in, sum));
            requireHeader(reader, SNAPSHOT_MAGIC);
            for (int sessions = reader.readCount(); sessions > 0; sessions--) {
                reader.readLong();
                reader.readInt();
            }
            Map<Long, @Nullable List<Acl>> acls = new HashMap<>();
            for (int left = reader.readCount(); left > 0; left--) {
                acls.put(reader.readLong(), reader.readAcl());
            }
            ZooKeeperTree tree = new ZooKeeperTree();
            tree.last = zxidOf(file, SNAPSHOT);
            for (String path = reader.readText(); !path.equals("/"); path = reader.readText()) {
                tree.put(path.isEmpty() ? "/" : path, readZnode(reader, acls));
            }
            long computed = sum.getValue();
            if (reader.readLong() != computed) {
                throw new DamagedFileException("the snapshot's checksum does not match");
            }
            return tree;
        }
    }

    private static ZooKeeperZnode readZnode(JuteFileReader reader, Map<Long, @Nullable List<Acl>> acls)
            throws IOException {
        ZooKeeperZnode znode = new ZooKeeperZnode();
        znode.data = reader.readBytes();
        long acl = reader.readLong();
        znode.acl = acl == OPEN_ACL ? null : acls.getOrDefault(acl, List.of());
        znode.czxid = reader.readLong();
        znode.mzxid = reader.readLong();
        znode.ctime = reader.readLong();
        znode.mtime = reader.readLong();
        znode.version = reader.readInt();
        znode.creates = reader.readInt();
        znode.aversion = reader.readInt();
        znode.owner = reader.readLong();
        znode.pzxid = reader.readLong();
        return znode;
    }

    /** Replays the logs, starting with the last one that begins at or before the snapshot. */
    private void replay(ZooKeeperTree tree, long snapshot, List<String> notes) throws IOException {
        int first = 0;
        for (int i = 0; i < logs.size(); i++) {
            first = zxidOf(logs.get(i), LOG) <= snapshot ? i : first;
        }
        for (Path log : logs.subList(first, logs.size())) {
            long begins = zxidOf(log, LOG);
            if (begins > tree.last + 1 && (int) begins != 1) { // counter 1 starts a new epoch, so it is no gap
                throw missing(tree.last, begins - 1);
            }
            try (InputStream in = open(log)) {
                if (!replay(tree, in, snapshot)) {
                    notes.add(log.getFileName() + " ends with a partially written transaction");
                }
            } catch (DamagedFileException damaged) {
                throw new IOException(
                        log + " is damaged (" + damaged.getMessage() + "): use another server's files", damaged);
            }
        }
        if (logs.isEmpty()) {
            notes.add("there is no transaction log: writes after the snapshot are not imported");
        }
    }

    private static IOException missing(long after, long upTo) {
        return new IOException(
                "the transactions after 0x" + Long.toHexString(after) + " up to 0x" + Long.toHexString(upTo)
                        + " are missing from the logs: check --logs, copy the logs after the snapshots, or use another server's files");
    }

    /** Replays one log. Returns false if its last transaction is torn, as after a crash. */
    private static boolean replay(ZooKeeperTree tree, InputStream log, long snapshot) throws IOException {
        JuteFileReader reader = new JuteFileReader(log);
        try {
            requireHeader(reader, LOG_MAGIC);
            while (log.available() > 0) {
                long sum = reader.readLong();
                int length = reader.readInt();
                if (length <= 0) {
                    requireOnlyZeros(log);
                    return true;
                }
                TxnLogEntry entry = TxnLogEntry.read(log, sum, length);
                if (!entry.isIntact()) {
                    entry.requireTorn();
                    requireOnlyZeros(log);
                    return false;
                }
                apply(tree, entry.body(), snapshot);
            }
            return true;
        } catch (EOFException cut) {
            return false;
        }
    }

    /**
     * Checks that the rest of the log holds only preallocated zeros. Any other bytes could be transactions, which the
     * import would silently lose.
     */
    private static void requireOnlyZeros(InputStream rest) throws IOException {
        byte[] zeros = new byte[BUFFER_BYTES];
        byte[] found = new byte[BUFFER_BYTES];
        for (int count = rest.read(found); count > 0; count = rest.read(found)) {
            if (!Arrays.equals(found, 0, count, zeros, 0, count)) {
                throw new DamagedFileException("a transaction in the middle of the log is unreadable");
            }
        }
    }

    private static void apply(ZooKeeperTree tree, JuteFileReader entry, long snapshot) throws IOException {
        try {
            long session = entry.readLong();
            entry.readInt();
            long zxid = entry.readLong();
            long timeMillis = entry.readLong();
            int type = entry.readInt();
            if (zxid > snapshot) {
                tree.apply(zxid, timeMillis, session, type, entry);
            }
        } catch (EOFException unknown) {
            throw new DamagedFileException("a transaction has an unknown format");
        }
    }

    private static void requireHeader(JuteFileReader reader, int magic) throws IOException {
        if (reader.readInt() != magic || reader.readInt() != FORMAT) {
            throw new DamagedFileException("the file header is invalid");
        }
        reader.readLong();
    }

    private static InputStream open(Path file) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES);
        String name = file.getFileName().toString();
        if (name.endsWith(".snappy")) {
            return new BufferedInputStream(new SnappyFile(in), BUFFER_BYTES);
        }
        return name.endsWith(".gz") ? new BufferedInputStream(new GZIPInputStream(in), BUFFER_BYTES) : in;
    }
}
