package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.ByteArrayPool;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.value.BlobSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores delivered entries in serialized form, many per byte array. Other peers rarely need these entries. As separate
 * objects, the entries would survive a few young collections and then die, which is the most expensive case for a
 * garbage collector. If the journal retains a large payload, this class stores only a reference to it.
 */
final class PackedEntries {
    /**
     * Consecutive entries, serialized into one array.
     *
     * @param bytes a pooled array, of which only the first {@code length} bytes are used
     * @param blobBytesAtStart the value of {@link #blobBytes} before this block was added
     */
    private record Block(
            Zxid before, InMemoryLog.Cursor end, int count, byte[] bytes, int length, long blobBytesAtStart) {
        List<PackedEntry> entries() {
            return PackedEntry.readAll(before, bytes, length);
        }
    }

    private final ByteArrayPool spare = new ByteArrayPool();

    private final ArrayList<Block> blocks = new ArrayList<>();
    private int count;
    private long heapBytes;

    private BlobSource journal = BlobSource.NONE;

    /**
     * The zxid after which the journal retains large payloads, so that they can be read back. Null if the journal
     * retains no payloads.
     */
    private @Nullable Zxid keptAfter;

    /** The cumulative size of all payloads that were packed as blob references. */
    private long blobBytes;

    void offloadBlobsTo(BlobSource source, Zxid after) {
        journal = source;
        keptAfter = after;
    }

    /**
     * The total size of the payloads after {@code position} that are stored in the journal but not in memory. The block
     * that contains {@code position} counts in full.
     */
    long blobBytesAfter(Zxid position) {
        int index = blockAfter(position);
        return index == blocks.size() ? 0 : blobBytes - blocks.get(index).blobBytesAtStart;
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    /** The size of the blocks, without the blobs that they refer to. */
    long heapBytes() {
        return heapBytes;
    }

    int count() {
        return count;
    }

    /** The position of the last entry, or {@code base} if there are no entries. */
    InMemoryLog.Cursor end(InMemoryLog.Cursor base) {
        return blocks.isEmpty() ? base : blocks.get(blocks.size() - 1).end;
    }

    /**
     * Returns the position of the last entry at or before {@code position}, or {@code base} if there is no such entry.
     * {@code position} must not be before {@code base}.
     */
    InMemoryLog.Cursor at(Zxid position, InMemoryLog.Cursor base) {
        int index = blockAfter(position);
        InMemoryLog.Cursor at = index == 0 ? base : blocks.get(index - 1).end;
        if (index < blocks.size()) {
            for (PackedEntry entry : blocks.get(index).entries()) {
                if (entry.zxid().isAfter(position)) {
                    break;
                }
                at = at.after(entry.zxid(), entry.chain(), ReplicatedEntry.sizeWith(entry.length()));
            }
        }
        return at;
    }

    /**
     * Appends entries in blocks, each limited to {@code blockEntries} and about {@code blockBytes}.
     *
     * @param before the position before the first entry
     * @param rest whether to pack the remainder into a partial block
     * @return the number of entries packed
     */
    int add(List<ReplicatedEntry> entries, InMemoryLog.Cursor before, int blockEntries, long blockBytes, boolean rest) {
        InMemoryLog.Cursor start = before;
        InMemoryLog.Cursor end = before;
        int from = 0;
        for (int i = 1; i <= entries.size(); i++) {
            end = end.after(entries.get(i - 1));
            long bytes = end.endOffset() - start.endOffset();
            boolean full = i - from >= blockEntries || bytes >= blockBytes;
            if (full || rest && i == entries.size()) {
                add(entries.subList(from, i), end, full);
                from = i;
                start = end;
            }
        }
        return from;
    }

    private void add(List<ReplicatedEntry> entries, InMemoryLog.Cursor end, boolean full) {
        long blobBytesBefore = blobBytes;
        int size = 0;
        for (ReplicatedEntry entry : entries) {
            size += PackedEntry.bytesOf(entry, isBlob(entry));
            blobBytes += isBlob(entry) ? entry.payload().length : 0;
        }
        BinaryWriter out = new BinaryWriter(full ? spare.acquire(size) : new byte[size]);
        for (ReplicatedEntry entry : entries) {
            PackedEntry.write(entry, isBlob(entry), out);
        }
        blocks.add(new Block(entries.get(0).previous(), end, entries.size(), out.array(), out.size(), blobBytesBefore));
        count += entries.size();
        heapBytes += out.size();
    }

    private boolean isBlob(ReplicatedEntry entry) {
        return entry.payload().length >= BlobRef.LENGTH_MIN
                && keptAfter != null
                && entry.zxid().isAfter(keptAfter);
    }

    /**
     * Visits the entries after {@code position} in order, until the predicate returns false.
     *
     * @return whether the predicate returned true for all of them
     */
    boolean forEachAfter(Zxid position, Predicate<ReplicatedEntry> visitor) {
        for (int i = blockAfter(position); i < blocks.size(); i++) {
            for (PackedEntry entry : blocks.get(i).entries()) {
                if (entry.zxid().isAfter(position) && !visitor.test(entry.unpacked(journal))) {
                    return false;
                }
            }
        }
        return true;
    }

    int countAfter(Zxid position) {
        int from = blockAfter(position);
        int found = 0;
        for (int i = from; i < blocks.size(); i++) {
            found += blocks.get(i).count;
        }
        if (found > 0) {
            for (PackedEntry entry : blocks.get(from).entries()) {
                found -= entry.zxid().isAfter(position) ? 0 : 1;
            }
        }
        return found;
    }

    /**
     * Removes every block that has an entry after {@code position}. Returns the entries of those blocks that are at or
     * before {@code position}, so that the caller can keep them.
     */
    List<ReplicatedEntry> cutAfter(Zxid position) {
        int from = blockAfter(position);
        List<ReplicatedEntry> kept = new ArrayList<>();
        if (from < blocks.size()) {
            // No blob has to be loaded, because truncation never reaches delivered entries.
            blocks.get(from).entries().stream()
                    .filter(entry -> !entry.zxid().isAfter(position))
                    .forEach(entry -> kept.add(entry.unpacked(BlobSource.NONE)));
        }
        while (blocks.size() > from) {
            Block removedBlock = blocks.remove(blocks.size() - 1);
            count -= removedBlock.count;
            heapBytes -= removedBlock.length;
        }
        return kept;
    }

    /** The end of the first block, which becomes the log's base when that block is removed. */
    InMemoryLog.Cursor firstEnd() {
        return blocks.get(0).end;
    }

    void removeFirst() {
        Block removedBlock = blocks.remove(0);
        count -= removedBlock.count;
        heapBytes -= removedBlock.length;
        spare.release(removedBlock.bytes);
    }

    void clear() {
        blocks.clear();
        heapBytes = 0;
        count = 0;
    }

    /** The index of the first block with an entry after {@code position}; the number of blocks if there is none. */
    private int blockAfter(Zxid position) {
        int low = 0;
        int high = blocks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (blocks.get(middle).end.zxid().isAfter(position)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
