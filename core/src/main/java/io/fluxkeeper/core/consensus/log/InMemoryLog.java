package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.ArrayHeap;
import io.fluxkeeper.core.value.BlobSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory tail of a peer's log: the consecutive, hash-chained entries after {@link #base}. It mirrors what was
 * written to the journal, durable or not. Delivered entries are packed into byte arrays.
 */
public final class InMemoryLog {
    /** The maximum number of entries in a packed block. */
    private static final int BLOCK_ENTRIES_MAX = 256;

    /** The maximum size of a packed block, not counting its last entry. */
    private static final long BLOCK_BYTES_MAX = 64 << 10;

    /**
     * Limits a block to a quarter of the log's retention limits. Trimming removes whole blocks, so removing one larger
     * block could leave the log empty.
     */
    private static final int BLOCKS_MIN = 4;

    /**
     * If a payload is stored only in the journal, one eighth of its size counts toward the retention limits. Such a
     * payload takes no heap, but if it did not count at all, the log could retain too much disk space.
     */
    private static final int BLOB_SIZE_DIVISOR = 8;

    /**
     * If packed blocks hold blob references and their heap use is at most 1/16 of the retention limit, entries in
     * flight do not count toward that limit.
     */
    private static final int REFERENCES_DIVISOR = 16;

    /** The position before the first entry. */
    private Cursor base;

    private final PackedEntries packed = new PackedEntries();

    /** The unpacked entries, which follow the packed ones. */
    private final ArrayList<SizedEntry> entries = new ArrayList<>();

    /**
     * The index that the last search of {@link #entries} found. The next search starts there, purely as an
     * optimization.
     */
    private int lastFound;

    /**
     * A log position.
     *
     * @param endOffset the approximate total heap size of all entries up to this position, used for the retention
     *     limits
     */
    record Cursor(Zxid zxid, long chain, long endOffset) {
        Cursor after(ReplicatedEntry entry) {
            return after(entry.zxid(), entry.chain(), entry.size());
        }

        Cursor after(Zxid next, long nextChain, int size) {
            return new Cursor(next, nextChain, endOffset + ArrayHeap.bytes(size));
        }
    }

    private record SizedEntry(ReplicatedEntry entry, long endOffset) {}

    /**
     * Creates a log with the entries that follow {@code base}.
     *
     * @throws Invariant.Broken if the entries are not consecutive
     */
    public InMemoryLog(Zxid base, long baseChain, List<ReplicatedEntry> entries) {
        this.base = new Cursor(base, baseChain, 0);
        entries.forEach(this::append);
    }

    /** The position before the first entry in memory. */
    public Zxid base() {
        return base.zxid;
    }

    public Zxid last() {
        return entries.isEmpty() ? packed.end(base).zxid : lastSized().entry().zxid();
    }

    public long lastChain() {
        return entries.isEmpty() ? packed.end(base).chain : lastSized().entry().chain();
    }

    /** Appends an existing entry, after checking that it continues the log. */
    public void append(ReplicatedEntry entry) {
        Invariant.check(
                entry.zxid().follows(last()) && entry.isChainedTo(last(), lastChain()),
                "gap in the log: entry %s (predecessor %s) does not follow the last entry %s",
                entry.zxid(),
                entry.previous(),
                last());
        add(entry);
    }

    /** Creates and appends an entry. */
    public ReplicatedEntry append(Zxid zxid, byte[] payload) {
        Invariant.check(
                zxid.follows(last()), "gap in the log: entry %s does not follow the last entry %s", zxid, last());
        ReplicatedEntry entry = ReplicatedEntry.after(last(), lastChain(), zxid, payload);
        add(entry);
        return entry;
    }

    /**
     * Returns the chain hash at {@code position}; empty unless the position is the log's base or one of its entries.
     */
    public OptionalLong chainAt(Zxid position) {
        Cursor at = at(position);
        return at != null && at.zxid.equals(position) ? OptionalLong.of(at.chain) : OptionalLong.empty();
    }

    /** Whether this log has the given chain hash at {@code position}, which proves that two logs match up to there. */
    public boolean contains(Zxid position, long chain) {
        OptionalLong mine = chainAt(position);
        return mine.isPresent() && mine.getAsLong() == chain;
    }

    /**
     * Returns the zxid of the last entry at or before {@code position}, or the log's base if there is no such entry.
     * Returns null if {@code position} is before the base.
     */
    public @Nullable Zxid floor(Zxid position) {
        Cursor at = at(position);
        return at == null ? null : at.zxid;
    }

    /**
     * Returns the entries after {@code position}, up to a total size of {@code bytesMax}. The first entry is returned
     * even if it is larger. The position must be in this log.
     */
    public List<ReplicatedEntry> after(Zxid position, long bytesMax) {
        List<ReplicatedEntry> found = new ArrayList<>();
        long[] bytes = {0};
        forEachAfter(position, entry -> {
            bytes[0] += entry.size();
            return (bytes[0] <= bytesMax || found.isEmpty()) && found.add(entry);
        });
        return found;
    }

    /** The entries after {@code position}, up to and including {@code end}. */
    public List<ReplicatedEntry> between(Zxid position, Zxid end) {
        return between(position, end, Integer.MAX_VALUE);
    }

    /** At most {@code countMax} entries after {@code position}, up to and including {@code end}. */
    public List<ReplicatedEntry> between(Zxid position, Zxid end, int countMax) {
        List<ReplicatedEntry> found = new ArrayList<>();
        forEachAfter(position, entry -> found.size() < countMax && !entry.zxid().isAfter(end) && found.add(entry));
        return found;
    }

    /**
     * The cumulative size of the log up to and including {@code position}. The difference between two such offsets is
     * the size of the entries between the two positions.
     */
    public long offsetOf(Zxid position) {
        Cursor at = at(position);
        return at == null ? base.endOffset : at.endOffset;
    }

    /** The size of all retained entries, as counted against retention limits. */
    long bytes() {
        return bytesKeptAfter(base.zxid);
    }

    /** The size of the entries after {@code position}, as counted against retention limits. */
    long bytesKeptAfter(Zxid position) {
        long all = position.equals(base.zxid) ? endOffset() - base.endOffset : bytesAfter(position);
        long blobBytes = Math.min(all, packed.blobBytesAfter(position));
        return all - blobBytes + blobBytes / BLOB_SIZE_DIVISOR;
    }

    /**
     * From now on, drops large payloads from memory when their entries are packed, and keeps only references to the
     * journal. The payloads are needed only for messages to other peers, so a {@link BlobSource} can load them lazily.
     */
    public void offloadBlobsTo(BlobSource journal) {
        packed.offloadBlobsTo(journal, last());
    }

    public long bytesAfter(Zxid position) {
        return endOffset() - offsetOf(position);
    }

    /** The number of entries that have been serialized into {@link PackedEntries}. */
    int packedCount() {
        return packed.count();
    }

    public int countAfter(Zxid position) {
        int index = indexAfter(position);
        return entries.size() - index + (index == 0 ? packed.countAfter(position) : 0);
    }

    /** Removes all entries after {@code position}, which must be in this log. */
    public void truncateAfter(Zxid position) {
        Invariant.check(
                chainAt(position).isPresent(), "cannot truncate the log to zxid %s: there is no such entry", position);
        entries.subList(indexAfter(position), entries.size()).clear();
        packed.cutAfter(position).forEach(this::add);
    }

    /** Discards all entries and restarts the log after {@code position}. */
    public void restartAt(Zxid position, long chain) {
        base = new Cursor(position, chain, endOffset());
        entries.clear();
        packed.clear();
    }

    /**
     * Packs the entries up to {@code position} into full blocks, and leaves the remainder unpacked. The block size
     * derives from the two retention limits; pass the same limits as to {@link #trim}.
     */
    public void pack(Zxid position, int entriesKept, long bytesKept) {
        pack(indexAfter(position), entriesKept, bytesKept, false);
    }

    /**
     * Packs the entries up to {@code position}, then drops the oldest blocks until both retention limits are met.
     * Entries after {@code position} are never dropped.
     */
    public void trim(Zxid position, int entriesKept, long bytesKept) {
        pack(indexAfter(position), entriesKept, bytesKept, true);
        while (!packed.isEmpty()
                && (packed.count() + entries.size() > entriesKept || exceeds(bytesKept))
                && !packed.firstEnd().zxid.isAfter(position)) {
            base = packed.firstEnd();
            packed.removeFirst();
        }
    }

    /**
     * Whether the log is larger than the retention limit. If the packed blocks hold blob references and use little
     * heap, the unpacked entries are not counted. If they were counted, a few large entries in flight could reach the
     * limit and cause all blocks to be dropped. Dropping the blocks would free almost no heap, yet a follower that lags
     * by a fraction of a second would then need a snapshot.
     */
    private boolean exceeds(long bytesKept) {
        boolean mostlyReferences =
                packed.blobBytesAfter(base.zxid) > 0 && packed.heapBytes() <= bytesKept / REFERENCES_DIVISOR;
        long unpacked = endOffset() - packed.end(base).endOffset;
        return bytes() - (mostlyReferences ? unpacked : 0) > bytesKept;
    }

    /**
     * Serializes the first {@code deliveredCount} unpacked entries into blocks, provided that they fill at least one
     * block.
     *
     * @param rest whether to also pack the remainder into a partial block
     */
    private void pack(int deliveredCount, int entriesKept, long bytesKept, boolean rest) {
        int blockEntries = Math.max(1, Math.min(BLOCK_ENTRIES_MAX, entriesKept / BLOCKS_MIN));
        long blockBytes = Math.min(BLOCK_BYTES_MAX, bytesKept / BLOCKS_MIN);
        if (deliveredCount >= blockEntries || deliveredCount > 0 && bytesNotPacked(deliveredCount) >= blockBytes) {
            List<ReplicatedEntry> due = new ArrayList<>(deliveredCount);
            for (int i = 0; i < deliveredCount; i++) {
                due.add(entries.get(i).entry());
            }
            int packedCount = packed.add(due, packed.end(base), blockEntries, blockBytes, rest);
            entries.subList(0, packedCount).clear();
        }
    }

    private void forEachAfter(Zxid position, Predicate<ReplicatedEntry> visitor) {
        int index = indexAfter(position);
        boolean all = index > 0 || packed.forEachAfter(position, visitor);
        for (int i = index; all && i < entries.size(); i++) {
            all = visitor.test(entries.get(i).entry());
        }
    }

    /**
     * Returns the last entry at or before {@code position}, or the log's base if there is no such entry. Returns null
     * if {@code position} is before the base.
     */
    private @Nullable Cursor at(Zxid position) {
        int index = indexAfter(position) - 1;
        if (index >= 0) {
            ReplicatedEntry entry = entries.get(index).entry();
            return new Cursor(entry.zxid(), entry.chain(), entries.get(index).endOffset());
        }
        return base.zxid.isAfter(position) ? null : packed.at(position, base);
    }

    /** The size of the first {@code count} unpacked entries. */
    private long bytesNotPacked(int count) {
        return entries.get(count - 1).endOffset() - packed.end(base).endOffset;
    }

    private void add(ReplicatedEntry entry) {
        entries.add(new SizedEntry(entry, endOffset() + heapBytes(entry)));
    }

    private static long heapBytes(ReplicatedEntry entry) {
        return ArrayHeap.bytes(entry.size());
    }

    private long endOffset() {
        return entries.isEmpty() ? packed.end(base).endOffset : lastSized().endOffset();
    }

    private SizedEntry lastSized() {
        return entries.get(entries.size() - 1);
    }

    /**
     * The index of the first unpacked entry after {@code position}. Uses exponential search from the previous result,
     * because a leader calls this for every proposal, nearly always with the same position.
     */
    private int indexAfter(Zxid position) {
        int low = Math.min(lastFound, entries.size());
        int high = low;
        for (int step = 1; low > 0 && isAfter(low - 1, position); step *= 2) {
            high = low - 1;
            low = Math.max(0, low - step);
        }
        for (int step = 1; high < entries.size() && !isAfter(high, position); step *= 2) {
            low = high + 1;
            high = Math.min(entries.size(), high + step);
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isAfter(middle, position)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        lastFound = low;
        return low;
    }

    private boolean isAfter(int index, Zxid position) {
        return entries.get(index).entry().zxid().isAfter(position);
    }
}
