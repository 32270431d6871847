package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.ByteArrayPool;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.store.BlockPlaceholder;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.value.ChecksummedBytes;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The most recent changes to the tree, in order. This is replicated state: the retained changes and the block
 * boundaries depend only on the transactions and the settings, so they are the same on every peer. The newest blocks,
 * and all blocks not yet checkpointed, are in memory; older blocks are only in the store.
 */
public final class ChangeLog {
    /** The target size of a block, which is the unit of storage and eviction. */
    private static final int BLOCK_BYTES_MAX = 32 << 10;

    /**
     * The approximate minimum number of blocks in a full log. A log with small limits therefore uses smaller blocks, so
     * that evicting one block drops only a small part of the log.
     */
    private static final int BLOCKS_MIN = 16;

    /**
     * The maximum bytes of blocks to keep in memory while the log is being loaded from the store. After loading, the
     * caller of {@link #committed} supplies the limit.
     */
    private static final long LOADED_BYTES_KEPT = 4 << 20;

    /**
     * {@link #truncate} shrinks the log to its byte limit divided by this number. With the default limit, 1 MiB
     * remains, so watches that lag slightly can still read the changes that they need.
     */
    private static final int TRUNCATED_DIVISOR = 128;

    /**
     * The number of blocks that {@link #recentPaths} reads. One is not enough, because the newest block may be nearly
     * empty.
     */
    private static final int RECENT_BLOCKS = 2;

    /** All blocks of the log, keyed by the zxid of each block's first transaction. */
    private final TreeMap<Zxid, ChangeBlock> blocks = new TreeMap<>();

    /** The last block, cached because every append needs it; null if the log is empty. */
    private @Nullable ChangeBlock newest;

    /** The sealed blocks whose bytes are in memory, oldest first. */
    private final ArrayDeque<ChangeBlock> inMemory = new ArrayDeque<>();

    private final AclHistory acls = new AclHistory();
    private final ByteArrayPool spare = new ByteArrayPool();

    private final int countMax;
    private final long bytesMax;
    private long count;
    private long bytes;
    private long bytesInMemory;

    /** The last transaction in the log; zero if the log is empty. */
    private Zxid last = Zxid.ZERO;

    /**
     * The last transaction of the newest block that is lost at this peer; zero if none is. For readers, the log begins after
     * it, because earlier changes cannot be filtered without the ACL changes in that block.
     */
    private Zxid lostUpTo = Zxid.ZERO;
    /** The {@link HistoryHash} after the last transaction. */
    private int history = HistoryHash.BEGINNING;

    /**
     * The history hash computed from the newest block alone, ignoring all older blocks. The next block uses this value
     * as its initial hash.
     */
    private int historyOfBlock = HistoryHash.BEGINNING;

    /**
     * The last zxid of another log that this log will be compared with; null if there is none. When {@link #restore}
     * reaches this transaction, it saves the history hash in {@link #historyAtMark}.
     */
    private @Nullable Zxid mark;

    /** This log's {@link HistoryHash} at the zxid in {@link #mark}; null if this log does not contain that zxid. */
    private @Nullable Integer historyAtMark;

    /** Receives the changes to the log's rows. */
    public interface Sink {
        /**
         * Called when a transaction was appended.
         *
         * @param from the offset of the appended bytes; 0 for a new block
         * @param hash the hash of the appended bytes
         */
        void blockGrew(ChangeBlock block, int from, long hash);

        void blockEvicted(ChangeBlock block);
    }

    /** Hashes a byte range of a row. */
    public interface Hash {
        long of(String key, byte[] bytes, int from, int length);
    }

    /**
     * @param countMax the maximum number of changes to keep
     * @param bytesMax the maximum size to keep; whole blocks are evicted, but never the newest
     */
    public ChangeLog(int countMax, long bytesMax) {
        this.countMax = countMax;
        this.bytesMax = bytesMax;
    }

    /** The transaction just before the oldest readable change; zero if no change has been dropped or lost. */
    Zxid oldest() {
        return blocks.isEmpty()
                ? Zxid.ZERO
                : Zxid.max(lostUpTo, blocks.firstEntry().getValue().previous());
    }

    /**
     * Builds a placeholder block for a change log whose blocks were lost. The block holds one no-op change, which sets
     * a znode to its current data. The log cannot be left empty: an empty log means that nothing has ever changed, so a
     * resuming watch would not notice the loss.
     *
     * @param znode a znode whose data is not a blob
     */
    public static byte[] firstBlock(Zxid zxid, ZnodePath path, Znode znode) {
        ChangeBlock block = new ChangeBlock(zxid, new Zxid(zxid.value() - 1), HistoryHash.UNKNOWN, new byte[64]);
        Change change = new Change(
                zxid, 0, true, ChangeType.DATA_CHANGED, path, znode.stat(), znode.data(), znode.acl(), null, null);
        block.append(zxid, HistoryHash.UNKNOWN, List.of(change));
        return Arrays.copyOf(Objects.requireNonNull(block.bytes()), block.length());
    }

    /**
     * Whether the log contains every change after the position. The log starts just after the transaction that
     * {@link #oldest} returns.
     */
    boolean reachesBackTo(ChangePosition position) {
        Zxid oldest = oldest();
        return oldest.equals(Zxid.ZERO) || position.compareTo(ChangePosition.after(oldest)) >= 0;
    }

    /** The size of the blocks that are in memory. */
    long bytesInMemory() {
        return bytesInMemory + (newest == null || newest.isSealed() ? 0 : newest.length());
    }

    /**
     * Appends a transaction, which must have at least one change, and evicts old blocks.
     *
     * @param entry the logged request, from which the {@link HistoryHash} is computed; null before
     *     {@link io.fluxkeeper.core.rules.Rule#HISTORY_IN_CHANGES}
     */
    public void append(Zxid zxid, @Nullable ChecksummedBytes entry, List<Change> changes, Hash hash, Sink sink) {
        Invariant.check(zxid.isAfter(last), "cannot append zxid %s: the change log is already at %s", zxid, last);
        // All peers must store the same hash, so compute the hash from the newest block only. Every peer has that
        // block, whereas older blocks may have been evicted.
        int storedHistory = entry == null ? HistoryHash.UNKNOWN : HistoryHash.after(historyOfBlock, zxid, entry);
        ChangeBlock block = newest;
        if (block == null || block.isSealed()) {
            block = new ChangeBlock(zxid, last, historyBeforeNext(Zxid.ZERO), spare.acquire(bufferSizeFor(changes)));
            put(zxid, block);
            bytes += block.length();
        }
        long before = block.weight();
        int from = block.append(zxid, storedHistory, changes);
        for (int i = 0; i < changes.size(); i++) {
            acls.record(changes.get(i));
        }
        byte[] written = block.bytes();
        if (written == null) {
            throw new IllegalStateException("cannot append to the change log: its newest block is not in memory");
        }
        long ofTransaction = hash.of(block.key(), written, from, block.length() - from);
        block.addHash(ofTransaction);
        boolean storesHistory = storedHistory != HistoryHash.UNKNOWN;
        history = storesHistory ? storedHistory : HistoryHash.after(history, zxid, changes);
        historyOfBlock = storesHistory ? storedHistory : HistoryHash.after(historyOfBlock, zxid, changes);
        added(block, changes.size(), block.weight() - before);
        sink.blockGrew(block, from, ofTransaction);
        evict(bytesMax, sink);
    }

    /** Like {@link #append}, but drops all earlier changes. */
    public void restart(Zxid zxid, ChecksummedBytes entry, List<Change> changes, Hash hash, Sink sink) {
        if (newest != null && !newest.isSealed()) {
            seal(newest);
        }
        append(zxid, entry, changes, hash, sink);
        evict(0, sink);
    }

    /** Drops all but the newest changes, which releases the blobs that the dropped changes reference. */
    public void truncate(Sink sink) {
        evict(bytesMax / TRUNCATED_DIVISOR, sink);
    }

    private void evict(long bytesKept, Sink sink) {
        while ((count > countMax || bytes > bytesKept) && blocks.size() > 1) {
            ChangeBlock evicted = blocks.pollFirstEntry().getValue();
            count -= evicted.count();
            bytes -= evicted.weight();
            if (inMemory.peekFirst() == evicted) {
                evictFromMemory(inMemory.removeFirst()); // do not reuse the buffer: the store may still be writing it
            }
            sink.blockEvicted(evicted);
        }
    }

    /** Evicts checkpointed blocks from memory, oldest first, until at most {@code bytesKept} bytes remain. */
    public void committed(Zxid zxid, long bytesKept) {
        while (bytesInMemory() > bytesKept
                && !inMemory.isEmpty()
                && !inMemory.getFirst().last().isAfter(zxid)) {
            recycle(inMemory.removeFirst());
        }
    }

    /**
     * Frees the memory of blocks that were written to the store ahead of their checkpoint. Eviction stops after
     * {@code zxid}, or as soon as at most {@code bytesKept} bytes remain in memory.
     */
    public void storedAhead(Zxid zxid, long bytesKept) {
        Iterator<ChangeBlock> oldest = inMemory.iterator();
        while (bytesInMemory() > bytesKept && oldest.hasNext()) {
            ChangeBlock block = oldest.next();
            if (block.isStoredAheadBy(zxid)) {
                oldest.remove();
                recycle(block);
            }
        }
    }

    private void recycle(ChangeBlock stored) {
        byte[] written = evictFromMemory(stored);
        if (written != null) {
            spare.release(written);
        }
    }

    /**
     * Appends a block loaded from the store.
     *
     * @return the row's contribution to the digest
     * @throws MalformedBytesException if the bytes are not a valid block, or the block does not follow the previous one
     */
    public long restore(String key, byte[] value, Hash hash) {
        if (BlockPlaceholder.matches(value)) {
            return restoreLost(key, value);
        }
        BinaryReader in = new BinaryReader(value);
        Zxid previous = new Zxid(in.readLong());
        requireEndsAt(previous);
        ChangeBlock block = null;
        while (in.remaining() > 0) {
            int from = in.position();
            int end = in.readCount(1) + in.position();
            Zxid zxid = new Zxid(in.readLong());
            int changes = checkedChanges(in, end);
            if (block != null && block.isSealed()) {
                throw new MalformedBytesException("a change log block has transactions beyond its size limit");
            }
            if (!zxid.isAfter(block == null ? previous : block.last())) {
                throw new MalformedBytesException("change log transaction " + zxid + " is out of order");
            }
            if (block == null) {
                from = 0;
                block = begin(key, zxid, previous, value);
            }
            block.addHash(hash.of(key, value, from, end - from));
            restored(block, value, zxid, changes, end);
        }
        if (block == null) {
            throw new MalformedBytesException("a change log block has no transactions");
        }
        BlockReader reader = new BlockReader(value, value.length);
        while (reader.nextTransaction()) {
            history = reader.history(history);
            historyOfBlock = reader.history(historyOfBlock);
            if (mark != null && reader.zxid() == mark.value()) {
                historyAtMark = history;
            }
            restoreAcls(reader);
        }
        committed(last, LOADED_BYTES_KEPT);
        return block.hash();
    }

    private void requireEndsAt(Zxid previous) {
        if (!blocks.isEmpty() && !previous.equals(last)) {
            throw new MalformedBytesException("gap in the change log: a block starts after zxid " + previous
                    + ", but the previous block ends at " + last);
        }
    }

    private long restoreLost(String key, byte[] placeholder) {
        Zxid first = new Zxid(HexFormat.fromHexDigitsToLong(key));
        BinaryReader summary = BlockPlaceholder.summaryOf(placeholder);
        ChangeBlock block = ChangeBlock.ofSummary(first, BlockPlaceholder.hashOf(placeholder), summary);
        history = summary.readInt();
        historyOfBlock = summary.readInt();
        summary.requireEnd();
        requireEndsAt(block.previous());
        put(first, block);
        last = block.last();
        lostUpTo = last;
        count += block.count();
        bytes += block.weight();
        return block.hash();
    }

    /** Notes that a sealed block has no intact copy. Returns its placeholder; null if the block has been dropped. */
    public byte @Nullable [] markLost(String key) {
        ChangeBlock block = block(key);
        if (block == null) {
            return null;
        }
        lostUpTo = Zxid.max(lostUpTo, block.last());
        Map.Entry<Zxid, ChangeBlock> next = blocks.higherEntry(block.last());
        return block.writeSummary(BlockPlaceholder.begin(block.hash()))
                .writeInt(next == null ? history : HistoryHash.UNKNOWN)
                .writeInt(next == null ? historyOfBlock : next.getValue().historyBefore())
                .toByteArray();
    }

    private void restoreAcls(BlockReader transaction) {
        try {
            while (transaction.nextChange()) {
                if (AclHistory.records(transaction.type())) {
                    acls.record(transaction.withoutData());
                }
            }
        } catch (IllegalArgumentException invalid) {
            throw new MalformedBytesException(
                    "a change log record has an invalid path or ACL: " + invalid.getMessage());
        }
    }

    AclHistory acls() {
        return acls;
    }

    /** Updates the counters of the block and the log for one restored transaction, which ends at offset {@code end}. */
    private void restored(ChangeBlock block, byte[] value, Zxid zxid, int changes, int end) {
        long before = block.weight();
        new BlockReader(value, block.length(), end).forEachBlobRef(name -> block.addBlobBytes(name.length()));
        block.added(zxid, changes, end);
        added(block, changes, block.weight() - before);
    }

    private ChangeBlock begin(String key, Zxid first, Zxid previous, byte[] value) {
        if (!key.equals(ChangeBlock.keyOf(first))) {
            throw new MalformedBytesException("the key of a change log block does not match its first zxid " + first);
        }
        if (newest != null && !newest.isSealed()) {
            throw new MalformedBytesException("a change log block other than the last one is incomplete");
        }
        ChangeBlock block =
                new ChangeBlock(first, previous, historyBeforeNext(previous), new byte[ChangeBlock.HEAD_BYTES]);
        // Reuse a pooled buffer. Loading returns the buffers of older blocks to the pool, so without reuse the pool
        // would grow to the size of the whole log.
        block.restore(value, spare.acquire(value.length + ChangeBlock.SPARE_BYTES));
        put(first, block);
        bytes += ChangeBlock.HEAD_BYTES;
        return block;
    }

    /**
     * Resets the history hashes for a new block, and returns the hash before its first transaction.
     *
     * @param evicted the last transaction that was evicted from the log, or zero if none was. Used only if the log is
     *     empty
     */
    private int historyBeforeNext(Zxid evicted) {
        boolean oldest = blocks.isEmpty();
        history = !oldest ? historyOfBlock : evicted.equals(Zxid.ZERO) ? HistoryHash.BEGINNING : HistoryHash.UNKNOWN;
        historyOfBlock = HistoryHash.BEGINNING;
        return history;
    }

    private void put(Zxid first, ChangeBlock block) {
        blocks.put(first, block);
        newest = block;
    }

    /** Skips the changes of a transaction, checking that each stays within its declared length. */
    private static int checkedChanges(BinaryReader in, int end) {
        int changes = BlockReader.checkedCount(in);
        for (int i = 0; i < changes; i++) {
            int length = in.readInt();
            BlockReader.check(in, length);
        }
        if (in.position() != end) {
            throw new MalformedBytesException("a change log transaction does not match its declared length");
        }
        return changes;
    }

    /**
     * Updates the log's totals, and seals the block if it is full. The test for a full block is deterministic, so all
     * peers have the same block boundaries.
     */
    private void added(ChangeBlock block, int changes, long moreBytes) {
        last = block.last();
        count += changes;
        bytes += moreBytes;
        if (block.length() >= blockBytesMax()
                || block.weight() >= bytesMax / BLOCKS_MIN
                || block.count() >= Math.max(1, countMax / BLOCKS_MIN)) {
            seal(block);
        }
    }

    private void seal(ChangeBlock block) {
        block.seal();
        inMemory.addLast(block);
        bytesInMemory += block.length();
    }

    /** Estimates the buffer size for a new block, assuming that all its transactions are as large as the given one. */
    private int bufferSizeFor(List<Change> changes) {
        int bytes = ChangeBlock.estimateBytes(changes);
        int count = (blockBytesMax() + bytes - 1) / bytes;
        return count * bytes + ChangeBlock.SPARE_BYTES;
    }

    private int blockBytesMax() {
        return (int) Math.min(BLOCK_BYTES_MAX, bytesMax / BLOCKS_MIN);
    }

    private byte @Nullable [] evictFromMemory(ChangeBlock block) {
        bytesInMemory -= block.length();
        return block.evictBytes();
    }

    /** The last transaction in the log; zero if the log is empty. */
    public Zxid last() {
        return last;
    }

    /**
     * Prepares this log for a comparison with another log by {@link #lineageSince}. Call this method before restoring
     * any block, so that {@link #restore} can save the history hash when it reaches the other log's last zxid.
     */
    public void mark(Zxid lastOfOther) {
        mark = lastOfOther;
    }

    public boolean isMarkedAt(Zxid zxid) {
        return zxid.equals(mark);
    }

    /**
     * Whether this log has every change of the other log. Before this log is restored, {@link #mark(Zxid)} must be
     * called with the other log's last zxid.
     */
    public Lineage lineageSince(ChangeLog other) {
        if (other.last.equals(Zxid.ZERO)) {
            return Lineage.GOES_ON;
        }
        if (!isMarkedAt(other.last)) {
            return Lineage.UNKNOWN; // mark() was not called with the other log's current last zxid
        }
        Integer here = historyAtMark;
        if (here == null) {
            return other.last.isAfter(oldest()) ? Lineage.LACKS_CHANGES : Lineage.UNKNOWN;
        }
        if (here == HistoryHash.UNKNOWN || other.history == HistoryHash.UNKNOWN) {
            return Lineage.UNKNOWN;
        }
        return here == other.history ? Lineage.GOES_ON : Lineage.LACKS_CHANGES;
    }

    /** Whether the transaction is too old to be in this log. */
    public boolean beginsAfter(Zxid zxid) {
        return !zxid.isAfter(oldest());
    }

    /** Returns the changed paths recorded in the two newest blocks. The scan stops at a block that is not in memory. */
    public Set<String> recentPaths() {
        Set<String> paths = new TreeSet<>();
        Iterator<ChangeBlock> newestFirst = blocks.descendingMap().values().iterator();
        for (int i = 0; i < RECENT_BLOCKS && newestFirst.hasNext(); i++) {
            ChangeBlock block = newestFirst.next();
            byte[] content = block.bytes();
            if (content == null) {
                break;
            }
            BlockReader reader = new BlockReader(content, block.length());
            while (reader.nextTransaction()) {
                while (reader.nextChange()) {
                    paths.add(new String(content, reader.pathAt(), reader.pathLength(), StandardCharsets.UTF_8));
                }
            }
        }
        return paths;
    }

    /** The history hash after the last transaction; null if unknown. */
    @Nullable Integer history() {
        return HistoryHash.toWire(history);
    }

    /** The history hash before the oldest retained change. */
    int historyBefore() {
        return oldest().equals(Zxid.ZERO) ? HistoryHash.BEGINNING : HistoryHash.UNKNOWN;
    }

    /**
     * Returns the block that holds the last change at or before the position; null if the log contains no such block.
     */
    @Nullable ChangeBlock blockUpTo(ChangePosition position) {
        Map.Entry<Zxid, ChangeBlock> at = blocks.floorEntry(position.zxid());
        return at == null || !at.getKey().isAfter(lostUpTo) ? null : at.getValue();
    }

    /** Returns the block with the first change after the position; null if there is no such change yet. */
    @Nullable ChangeBlock blockAfter(ChangePosition position) {
        Map.Entry<Zxid, ChangeBlock> at = blocks.floorEntry(position.zxid());
        if (at == null) {
            at = blocks.firstEntry();
        } else if (!position.precedes(at.getValue().last(), at.getValue().lastCount() - 1)) {
            at = blocks.higherEntry(at.getKey());
        }
        return at == null ? null : at.getValue();
    }

    /** Returns the readable blocks that begin at or before the transaction, newest first. */
    Collection<ChangeBlock> blocksBackFrom(Zxid zxid) {
        return blocks.subMap(Zxid.min(lostUpTo, zxid), false, zxid, true)
                .descendingMap()
                .values();
    }

    /** Returns the last transaction before the newest blocks that together fill {@code 1 / divisor} of either limit. */
    Zxid lastBeforeNewestPart(int divisor) {
        long partCount = 0;
        long partBytes = 0;
        for (ChangeBlock block : blocks.descendingMap().values()) {
            partCount += block.count();
            partBytes += block.weight();
            if (partCount >= countMax / divisor || partBytes >= bytesMax / divisor) {
                return block.previous();
            }
        }
        return oldest();
    }

    /** Returns all blocks, oldest first. */
    public Collection<ChangeBlock> blocks() {
        return Collections.unmodifiableCollection(blocks.values());
    }

    /** The first readable transaction in the log; null if there is none. */
    @Nullable Zxid first() {
        return blocks.higherKey(lostUpTo);
    }

    /** Returns the block with this row key, or null if the block has been dropped from the log. */
    @Nullable ChangeBlock block(String key) {
        return blocks.get(new Zxid(HexFormat.fromHexDigitsToLong(key)));
    }
}
