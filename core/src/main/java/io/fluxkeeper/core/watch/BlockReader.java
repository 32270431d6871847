package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.ZnodeDataSource;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.StatCodec;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the transactions of a block and their changes. Fields are decoded on demand, because a cursor skips
 * most changes.
 */
final class BlockReader {
    private static final ChangeType[] TYPES = ChangeType.values();

    /** This bit is set in a transaction's change count if the transaction's header includes a {@link HistoryHash}. */
    static final int WITH_HISTORY = 1 << 31;

    /** The size of a transaction's header, which holds a zxid and a change count. */
    private static final int TRANSACTION_HEAD_BYTES = 12;

    private static final int HISTORY_BYTES = 4;

    /** The offset of mtime in an encoded stat, after two zxids and ctime. */
    private static final int MTIME_AT = 24;

    private final byte[] bytes;
    private final int length;
    private int nextTransactionAt;
    private int firstChangeAt;
    private int nextChangeAt;
    private int changeAt;
    private long zxid;
    private int count;
    private boolean withHistory;
    private int ordinal;

    /** @param bytes a block whose first {@code length} bytes hold only complete transactions */
    BlockReader(byte[] bytes, int length) {
        this(bytes, ChangeBlock.HEAD_BYTES, length);
    }

    /** @param from the offset of the first transaction to read */
    BlockReader(byte[] bytes, int from, int length) {
        this.bytes = bytes;
        this.nextTransactionAt = from;
        this.length = length;
    }

    boolean nextTransaction() {
        if (nextTransactionAt >= length) {
            return false;
        }
        int at = nextTransactionAt + 4;
        nextTransactionAt = at + intAt(nextTransactionAt);
        zxid = longAt(at);
        int countAndFlag = intAt(at + 8);
        count = countAndFlag & ~WITH_HISTORY;
        withHistory = count != countAndFlag;
        firstChangeAt = at + TRANSACTION_HEAD_BYTES + (withHistory ? HISTORY_BYTES : 0);
        nextChangeAt = firstChangeAt;
        ordinal = -1;
        return true;
    }

    boolean nextChange() {
        if (++ordinal >= count) {
            return false;
        }
        changeAt = nextChangeAt + 4;
        nextChangeAt = changeAt + intAt(nextChangeAt);
        return true;
    }

    long zxid() {
        return zxid;
    }

    int count() {
        return count;
    }

    /** The index of the current change within its transaction, from 0. */
    int ordinal() {
        return ordinal;
    }

    /** The offset of the current change. It stays valid for {@link #item} until the next transaction is read. */
    int changeAt() {
        return changeAt;
    }

    ChangeType type() {
        return TYPES[bytes[changeAt]];
    }

    byte[] bytes() {
        return bytes;
    }

    /** The offset of the current change's UTF-8 path. */
    int pathAt() {
        return changeAt + 5;
    }

    int pathLength() {
        return intAt(changeAt + 1);
    }

    /** Reads and validates a transaction's change count, and skips the history hash if there is one. */
    static int checkedCount(BinaryReader in) {
        int countAndFlag = in.readInt();
        int count = countAndFlag & ~WITH_HISTORY;
        if (count != countAndFlag) {
            in.skip(HISTORY_BYTES);
        }
        if (count == 0 || count > in.remaining()) {
            throw new MalformedBytesException("a change log transaction has an invalid change count of " + count + " ("
                    + in.remaining() + " bytes remain)");
        }
        return count;
    }

    /**
     * Validates and skips one encoded change of the given length. The other methods of this class rely on this
     * validation and do not check the change's type or lengths again.
     */
    static void check(BinaryReader in, int length) {
        int end = in.position() + length;
        int type = in.readByte();
        if (type >= TYPES.length) {
            throw new MalformedBytesException("unknown change type " + type);
        }
        in.skip(in.readInt());
        if (TYPES[type] != ChangeType.DELETED) {
            in.skip(StatCodec.BYTES);
        }
        if (in.position() > end) {
            throw new MalformedBytesException("a change log record exceeds its declared length");
        }
        in.skip(end - in.position());
    }

    /** Decodes the current change without its data, which access checks do not need. */
    Change withoutData() {
        ChangeType type = type();
        BinaryReader in = new BinaryReader(bytes, changeAt + 1, length - changeAt - 1);
        ZnodePath path = new ZnodePath(in.readString());
        Stat stat = type == ChangeType.DELETED ? null : StatCodec.read(in);
        if (BlobRef.readIfMarked(in) == null) {
            in.skip(Math.max(0, in.readInt())); // the length is -1 if the data is null
        }
        List<Acl> acl = AclCodec.readAcl(in);
        return new Change(
                new Zxid(zxid), ordinal, ordinal == count - 1, type, path, stat, null, acl, AclCodec.readAcl(in), null);
    }

    /** The data length of the current change, whether the data is inline or a blob. */
    int dataLength() {
        BinaryReader in = atData(changeAt);
        BlobRef name = BlobRef.readIfMarked(in);
        return name == null ? Math.max(0, in.readInt()) : name.length();
    }

    private BinaryReader atData(int change) {
        int at = change + 5 + intAt(change + 1) + (TYPES[bytes[change]] == ChangeType.DELETED ? 0 : StatCodec.BYTES);
        return new BinaryReader(bytes, at, length - at);
    }

    /** Visits the blob references in all remaining transactions. */
    void forEachBlobRef(Consumer<BlobRef> names) {
        while (nextTransaction()) {
            while (nextChange()) {
                BlobRef name = BlobRef.readIfMarked(atData(changeAt));
                if (name != null) {
                    names.accept(name);
                }
            }
        }
    }

    /**
     * Decodes a change of the current transaction as a watch item.
     *
     * @param at the offset returned by {@link #changeAt}
     * @param seenAs the event type that the subscriber sees
     * @param values null for an item without data
     */
    WatchItem.Changed item(
            int at,
            EventType seenAs,
            int changeOrdinal,
            boolean last,
            boolean withStat,
            @Nullable ZnodeDataSource values,
            int history) {
        BinaryReader in = new BinaryReader(bytes, at, length - at);
        ChangeType type = TYPES[in.readByte()];
        ZnodePath path = new ZnodePath(in.readString());
        Stat stat = type == ChangeType.DELETED ? null : StatCodec.read(in);
        boolean exists = seenAs != EventType.DELETED;
        return new WatchItem.Changed(
                new Zxid(zxid),
                changeOrdinal,
                last,
                seenAs,
                path,
                withStat && exists ? stat : null,
                values != null && exists ? data(in, values) : null,
                HistoryHash.toWire(history));
    }

    private static byte @Nullable [] data(BinaryReader in, ZnodeDataSource values) {
        BlobRef name = BlobRef.readIfMarked(in);
        return name == null ? in.readNullableBytes() : values.of(name);
    }

    /**
     * Returns a byte range of a change's data. The change may be any create or update in this block, even one outside
     * the current transaction.
     *
     * @param at the offset returned by {@link #changeAt}
     */
    byte @Nullable [] dataRange(int at, ZnodeDataSource values, int from, int to) {
        BinaryReader in = atData(at);
        BlobRef name = BlobRef.readIfMarked(in);
        if (name != null) {
            return values.of(name, from, to);
        }
        byte[] data = in.readNullableBytes();
        return data == null ? null : Arrays.copyOfRange(data, from, to);
    }

    /** Returns the history hash after the current transaction (see {@link HistoryHash#after}), without advancing. */
    int history(int before) {
        if (withHistory) {
            return intAt(firstChangeAt - HISTORY_BYTES);
        }
        int deleted = 0;
        int at = firstChangeAt;
        for (int i = 0; i < count; i++) {
            int change = at + 4;
            int pathLength = intAt(change + 1);
            if (TYPES[bytes[change]] != ChangeType.DELETED) {
                return HistoryHash.after(before, zxid, longAt(change + 5 + pathLength + MTIME_AT));
            }
            deleted = 31 * deleted + PathBloomFilter.hashOf(bytes, change + 5, pathLength);
            at = change + intAt(at);
        }
        return HistoryHash.after(before, zxid, deleted);
    }

    /** Returns the {@link HistoryHash} at the position. The reader must be at the start of the block. */
    int historyUpTo(ChangePosition position, int before) {
        int history = before;
        while (nextTransaction() && !position.precedes(new Zxid(zxid), 0)) {
            history = history(history);
        }
        return history;
    }

    private long longAt(int at) {
        return (long) intAt(at) << 32 | intAt(at + 4) & 0xffff_ffffL;
    }

    private int intAt(int at) {
        return bytes[at] << 24 | (bytes[at + 1] & 0xff) << 16 | (bytes[at + 2] & 0xff) << 8 | bytes[at + 3] & 0xff;
    }
}
