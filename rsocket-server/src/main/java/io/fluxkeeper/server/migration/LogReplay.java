package io.fluxkeeper.server.migration;

import static io.fluxkeeper.server.migration.ZxidFormat.hex;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Applies ZooKeeper's transaction logs to a snapshot, and checks that they continue it without a gap. */
final class LogReplay {
    // "ZKLG" in ASCII
    private static final int MAGIC = 0x5a4b4c47;
    private static final int BUFFER_BYTES = 1 << 20;

    private static final int HEADER_BYTES = 16;

    private final ZooKeeperTree tree;
    private final long snapshot;

    /**
     * The zxid of the newest data change in the snapshot. If a log has a different timestamp for this zxid, the log is
     * from another ensemble.
     */
    private final long changeZxid;

    private final long changeMillis;

    /** The highest zxid seen in the logs, including transactions that the snapshot already contains. */
    private long logged;

    /** Describes the first sign that transactions are missing or come from another ensemble; null if there is none. */
    private @Nullable String problem;

    /** The position after the last intact transaction of the current log. */
    private long offset;

    /** The last zxid that was applied in each epoch. */
    private final Map<Long, Long> epochEnds = new HashMap<>();

    LogReplay(ZooKeeperTree snapshot) {
        this.tree = snapshot;
        this.snapshot = snapshot.last;
        ZooKeeperZnode newest = snapshot.lastModified();
        this.changeZxid = newest.mzxid;
        this.changeMillis = newest.mtime;
    }

    /**
     * Replays one log. Returns false if its last transaction is torn, as after a crash.
     *
     * @param first the zxid in the log's name
     */
    boolean replay(InputStream log, long first) throws IOException {
        begin(first);
        return resume(log, true);
    }

    /** Turns to the log that has this zxid in its name. */
    void begin(long first) {
        checkFollows(first);
        offset = 0;
    }

    long offset() {
        return offset;
    }

    /** Whether the tree has passed through the state at this zxid. */
    boolean hasPassed(long zxid) {
        return zxid <= snapshot
                || (problem == null
                        && (int) zxid != 0
                        && zxid <= epochEnds.getOrDefault(ZooKeeperData.epochOf(zxid), 0L));
    }

    /**
     * Continues with the current log. Returns false if its last transaction is incomplete.
     *
     * @param log positioned at {@link #offset}
     * @param closed whether ZooKeeper has stopped writing this log, so that nothing may follow an unreadable transaction
     */
    boolean resume(InputStream log, boolean closed) throws IOException {
        JuteFileReader reader = new JuteFileReader(log);
        try {
            if (offset == 0) {
                reader.requireHeader(MAGIC);
                offset = HEADER_BYTES;
            }
            while (log.available() > 0) {
                long sum = reader.readLong();
                int length = reader.readInt();
                if (length <= 0) {
                    if (closed) {
                        requireOnlyZeros(log);
                    }
                    return true;
                }
                TxnLogEntry entry = TxnLogEntry.read(log, sum, length);
                if (!entry.isIntact()) {
                    if (closed) {
                        entry.requireTorn();
                        requireOnlyZeros(log);
                    }
                    return false;
                }
                apply(entry.body());
                offset += entry.size();
            }
            return true;
        } catch (EOFException truncated) {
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

    private void apply(JuteFileReader entry) throws IOException {
        try {
            long session = entry.readLong();
            entry.readInt();
            long zxid = entry.readLong();
            long timeMillis = entry.readLong();
            int type = entry.readInt();
            logged = Math.max(logged, zxid);
            if (zxid == changeZxid && timeMillis != changeMillis) {
                report("the logs and the snapshot are from different ensembles: they disagree about " + hex(zxid));
            }
            if (zxid > snapshot) {
                checkFollows(zxid);
                tree.apply(zxid, timeMillis, session, type, entry);
                epochEnds.put(ZooKeeperData.epochOf(zxid), zxid);
            }
        } catch (EOFException unknown) {
            throw new DamagedFileException("a transaction has an unknown format");
        }
    }

    private void checkFollows(long zxid) {
        if (zxid > tree.last + 1 && (int) zxid != 1) { // a jump to counter 1 is a new epoch, not a gap
            reportMissing(tree.last, zxid - 1);
        }
    }

    /**
     * Runs the final checks. Returns the reason why the tree may lack writes, or null if it appears complete.
     *
     * @param newestSnapshot the zxid of the newest snapshot, even if it is damaged
     */
    @Nullable String finish(long newestSnapshot) {
        boolean onlyStartsEpoch = (int) newestSnapshot == 0;
        long known = Math.max(tree.highestZxid(), onlyStartsEpoch ? 0 : newestSnapshot);
        if (known > tree.last) {
            reportMissing(tree.last, known);
            tree.last = known;
        } else if (logged == 0) {
            report("the logs hold no transaction, so all writes after the snapshot would be missing");
        } else if (logged < known) {
            report("the logs end at " + hex(logged) + ", but the snapshot has changes up to " + hex(known));
        }
        return verify();
    }

    /** Returns the reason why the tree is not ZooKeeper's state at the last replayed zxid, or null if there is none. */
    @Nullable String verify() {
        long highest = tree.highestZxid();
        if (highest > tree.last) {
            reportMissing(tree.last, highest);
        } else if (problem == null
                && tree.loggedDigest != null
                && !TreeDigest.matches(tree.znodes, tree.loggedDigest)) {
            report(
                    "the znodes do not match the digest in ZooKeeper's log, so a log is missing or from another ensemble");
        }
        return problem;
    }

    private void reportMissing(long after, long upTo) {
        report("the transactions after " + hex(after) + " up to " + hex(upTo) + " are missing from the logs");
    }

    private void report(String found) {
        problem = problem == null ? found : problem;
    }
}
