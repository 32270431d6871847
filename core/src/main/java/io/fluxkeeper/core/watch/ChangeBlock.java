package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.StatCodec;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One row of the change log, holding consecutive complete transactions. A block is append-only until it is sealed, so
 * bytes handed out earlier stay valid. {@code core/docs/internals/formats.md} has its format.
 */
public final class ChangeBlock {
    /** The size of the block header, which holds the zxid of the preceding transaction. */
    static final int HEAD_BYTES = 8;

    /** Extra buffer capacity, so that a slightly larger transaction than expected fits without growing the buffer. */
    static final int SPARE_BYTES = 2 << 10;

    /** The approximate size of a change without its path and data. */
    private static final int CHANGE_BYTES = 128;

    private final String key;
    private final Zxid previous;
    private Zxid last;
    /** The number of changes in the last transaction. */
    private int lastCount;

    /** The {@link HistoryHash} before the first transaction. */
    private final int historyBefore;

    private int count;
    private int length;
    private long hash;

    /** The total size of the blobs that this block references. */
    private long blobBytes;

    private boolean sealed;
    /** The writer that appends to this block; null once the block is sealed. */
    private @Nullable BinaryWriter writer;
    /** The bytes of a sealed block; null while the block is open, and after its bytes are evicted from memory. */
    private byte @Nullable [] bytes;

    /**
     * The Bloom filter of the changed paths; null until the block is read for the second time. Building the filter
     * takes a full pass over the block, which pays off only if the block is read repeatedly.
     */
    private @Nullable PathBloomFilter filter;

    private boolean wasRead;

    /** The last applied transaction when the block was handed to the store ahead of its checkpoint; null if it was not. */
    private @Nullable Zxid aheadAt;

    /**
     * Creates an empty block.
     *
     * @param previous the preceding transaction in the change log; zero if there is none
     * @param buffer the initial buffer
     */
    ChangeBlock(Zxid first, Zxid previous, int historyBefore, byte[] buffer) {
        this.key = keyOf(first);
        this.previous = previous;
        this.historyBefore = historyBefore;
        this.last = first;
        this.writer = new BinaryWriter(buffer).writeLong(previous.value());
        this.length = HEAD_BYTES;
    }

    /** Restores a lost block from what {@link #writeSummary} wrote. */
    static ChangeBlock ofSummary(Zxid first, long hash, BinaryReader in) {
        ChangeBlock block = new ChangeBlock(first, new Zxid(in.readLong()), in.readInt(), new byte[HEAD_BYTES]);
        block.last = new Zxid(in.readLong());
        block.lastCount = in.readInt();
        block.count = in.readInt();
        block.length = in.readInt();
        block.blobBytes = in.readLong();
        block.hash = hash;
        block.sealed = true;
        block.writer = null;
        return block;
    }

    BinaryWriter writeSummary(BinaryWriter out) {
        return out.writeLong(previous.value())
                .writeInt(historyBefore)
                .writeLong(last.value())
                .writeInt(lastCount)
                .writeInt(count)
                .writeInt(length)
                .writeLong(blobBytes);
    }

    /** Formats the zxid as 16 hex digits, so that keys sort in zxid order. */
    static String keyOf(Zxid first) {
        return HexFormat.of().toHexDigits(first.value());
    }

    /** The key of the block's row in the store. */
    public String key() {
        return key;
    }

    /** Returns the backing array, which may be longer than {@link #length}; null if only the store has the bytes. */
    public byte @Nullable [] bytes() {
        return writer == null ? bytes : writer.array();
    }

    public int length() {
        return length;
    }

    /**
     * The size that counts against the change log's byte limit. It includes the blobs that the block references,
     * because those blobs must stay on disk for as long as the log retains the block.
     */
    long weight() {
        return length + blobBytes;
    }

    void addBlobBytes(long more) {
        blobBytes += more;
    }

    /** Visits the blob references in a stored block. */
    public static void forEachBlobRef(byte[] stored, Consumer<BlobRef> names) {
        new BlockReader(stored, stored.length).forEachBlobRef(names);
    }

    /** Receives the changes of a block. */
    public interface Changes {
        void accept(Zxid zxid, ChangeType type, String path);
    }

    /**
     * Visits the changes of a stored block in order.
     *
     * @return the transaction that precedes the block in the change log; zero if there is none
     */
    public static Zxid forEachChange(byte[] stored, Changes changes) {
        BlockReader reader = new BlockReader(stored, stored.length);
        while (reader.nextTransaction()) {
            while (reader.nextChange()) {
                String path = new String(stored, reader.pathAt(), reader.pathLength(), StandardCharsets.UTF_8);
                changes.accept(new Zxid(reader.zxid()), reader.type(), path);
            }
        }
        return new Zxid(new BinaryReader(stored).readLong());
    }

    /** The sum of the {@link ChangeLog.Hash} values of the block's transactions. */
    public long hash() {
        return hash;
    }

    /** The transaction that precedes this block in the change log; zero if there is none. */
    Zxid previous() {
        return previous;
    }

    int historyBefore() {
        return historyBefore;
    }

    Zxid last() {
        return last;
    }

    /** The number of changes in the last transaction. */
    int lastCount() {
        return lastCount;
    }

    int count() {
        return count;
    }

    /**
     * Marks the block as handed to the store ahead of its checkpoint.
     *
     * @param applied the last applied transaction
     */
    public void markStoredAhead(Zxid applied) {
        aheadAt = applied;
    }

    boolean isStoredAheadBy(Zxid zxid) {
        return aheadAt != null && !aheadAt.isAfter(zxid);
    }

    public boolean isSealed() {
        return sealed;
    }

    /** Estimates the encoded size of a transaction. */
    static int estimateBytes(List<Change> changes) {
        int bytes = 0;
        for (Change change : changes) {
            byte[] data = change.blobRef() == null ? change.data() : null;
            bytes += CHANGE_BYTES + change.path().value().length() + (data == null ? 0 : data.length);
        }
        return bytes;
    }

    /**
     * Appends a transaction.
     *
     * @param history the history hash after this transaction; {@link HistoryHash#UNKNOWN} to omit it
     * @return the offset at which the new bytes start. For the block's first transaction this is 0, because the block
     *     header is also new
     */
    int append(Zxid zxid, int history, List<Change> changes) {
        BinaryWriter out = writer;
        if (out == null) {
            throw new IllegalStateException("cannot append to change log block " + key + ": it is sealed");
        }
        int from = count == 0 ? 0 : length;
        int start = out.size();
        out.writeInt(0).writeLong(zxid.value());
        if (history == HistoryHash.UNKNOWN) {
            out.writeInt(changes.size());
        } else {
            out.writeInt(changes.size() | BlockReader.WITH_HISTORY).writeInt(history);
        }
        for (Change change : changes) {
            int at = out.size();
            out.writeInt(0);
            write(out, change);
            out.setInt(at, out.size() - at - 4);
        }
        out.setInt(start, out.size() - start - 4);
        added(zxid, changes.size(), out.size());
        return from;
    }

    private void write(BinaryWriter out, Change change) {
        out.writeByte(change.type().ordinal()).writeString(change.path().value());
        if (change.stat() != null) {
            StatCodec.write(out, change.stat());
        }
        BlobRef name = change.blobRef();
        if (name == null) {
            out.writeBytes(change.data());
        } else {
            name.writeTo(out.writeInt(BlobRef.MARK));
            addBlobBytes(name.length());
        }
        AclCodec.writeAcl(out, change.acl());
        AclCodec.writeAcl(out, change.otherAcl());
    }

    /** Updates the counters after a transaction was appended or restored. */
    void added(Zxid zxid, int changes, int newLength) {
        last = zxid;
        lastCount = changes;
        count += changes;
        length = newLength;
    }

    /** Whether the Bloom filter proves that the block has no change for the subscription. */
    boolean canBeSkippedFor(WatchFilter interest) {
        PathBloomFilter known = filter;
        return known != null && known.coversLength(length) && !known.mayMatch(interest);
    }

    /**
     * Updates the block's Bloom filter before a cursor reads the block. The first call builds no filter, because a
     * filter pays off only if the block is read repeatedly.
     *
     * @param content the bytes of the block
     */
    void beforeRead(byte[] content) {
        if (wasRead) {
            PathBloomFilter known = filter == null ? new PathBloomFilter() : filter;
            known.read(content, length);
            filter = known;
        }
        wasRead = true;
    }

    void addHash(long ofTransaction) {
        hash += ofTransaction;
    }

    void seal() {
        sealed = true;
        if (writer != null) {
            bytes = writer.array();
            writer = null;
        }
    }

    /**
     * Restores the block's content by copying {@code stored} into {@code buffer}. The stored bytes must hold only
     * complete transactions.
     */
    void restore(byte[] stored, byte[] buffer) {
        writer = new BinaryWriter(buffer).writeRaw(stored, 0, stored.length);
    }

    /**
     * Evicts the bytes from memory.
     *
     * @return the array that held them, or null if they were already evicted
     */
    byte @Nullable [] evictBytes() {
        byte[] held = bytes;
        bytes = null;
        return held;
    }
}
