package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.value.BlobRef;
import java.util.Map;
import java.util.Objects;

/**
 * Packs znodes into the values of {@link Pages}. The format exists only in memory, so it has no version.
 *
 * <p>A record has these varints: the data length and kind, a bit mask of the {@link #OPTIONAL_FIELDS} that are not
 * zero, those fields, the czxid and the ctime. The row hash and the data follow. The mzxid and pzxid are stored
 * relative to the czxid, and the mtime relative to the ctime.
 */
final class ZnodeRecord {
    /** Marks a record that holds the znode's data inline. */
    private static final int INLINE = 0;

    private static final int NULL_DATA = 1;

    /** Marks a record that holds a {@link BlobRef} instead of the data. */
    private static final int BLOB = 2;

    /** Marks a record whose data is too large for a page and is kept in {@link #largeValues}. */
    private static final int LARGE = 3;

    private static final int KIND_BITS = 2;

    // The indexes of the optional fields. The first seven are the most common, so their mask takes one byte.
    private static final int ACL_ID = 0;
    private static final int MZXID = 1;
    private static final int MTIME = 2;
    private static final int VERSION = 3;
    private static final int PZXID = 4;
    private static final int CREATES = 5;
    private static final int NUM_CHILDREN = 6;
    private static final int OWNER = 7;
    private static final int AVERSION = 8;
    private static final int EPHEMERAL_CHILDREN = 9;
    private static final int OPTIONAL_FIELDS = 10;

    private final SharedAcls acls;
    private final Map<String, byte[]> largeValues;
    private final long[] fields = new long[OPTIONAL_FIELDS];
    private final BinaryWriter out = new BinaryWriter(2 * BlobRef.LENGTH_MIN);

    /** @param largeValues the data of the znodes for which {@link #isLarge} holds, by path */
    ZnodeRecord(SharedAcls acls, Map<String, byte[]> largeValues) {
        this.acls = acls;
        this.largeValues = largeValues;
    }

    /**
     * Whether the data is on the heap but too large for a page. This applies to large data that is not a blob, such as
     * imported data or data written before blobs were introduced.
     */
    static boolean isLarge(Znode znode) {
        return znode.heldBytes() >= BlobRef.LENGTH_MIN;
    }

    /** Returns the record, in a buffer that the next call reuses. */
    BinaryWriter pack(ZnodeEntry entry) {
        Znode znode = entry.znode;
        BlobRef blob = znode.blobRef();
        byte[] data = blob == null ? znode.data() : null;
        int kind = blob != null ? BLOB : data == null ? NULL_DATA : isLarge(znode) ? LARGE : INLINE;
        out.clear();
        Varint.write(out, (long) znode.dataLength() << KIND_BITS | kind);
        fields[ACL_ID] = entry.aclId;
        fields[MZXID] = znode.mzxid - znode.czxid;
        fields[MTIME] = znode.mtime - znode.ctime;
        fields[VERSION] = znode.version();
        fields[PZXID] = znode.pzxid - znode.czxid;
        fields[CREATES] = Integer.toUnsignedLong(znode.creates());
        fields[NUM_CHILDREN] = znode.numChildren();
        fields[OWNER] = znode.ephemeralOwner;
        fields[AVERSION] = znode.aversion();
        fields[EPHEMERAL_CHILDREN] = entry.ephemeralChildren;
        writeOptionalFields();
        Varint.write(out, znode.czxid);
        Varint.write(out, znode.ctime);
        out.writeLong(entry.hash);
        if (blob != null) {
            blob.writeTo(out);
        } else if (data != null && kind == INLINE) {
            out.writeRaw(data, 0, data.length);
        }
        return out;
    }

    private void writeOptionalFields() {
        int mask = 0;
        for (int i = 0; i < OPTIONAL_FIELDS; i++) {
            mask |= fields[i] == 0 ? 0 : 1 << i;
        }
        Varint.write(out, mask);
        for (long field : fields) {
            if (field != 0) {
                Varint.write(out, field);
            }
        }
    }

    ZnodeEntry unpack(String path, PageCursor record) {
        Varint.Reader numbers = numbersOf(record);
        int kind = (int) numbers.next() & (1 << KIND_BITS) - 1;
        long mask = numbers.next();
        for (int i = 0; i < OPTIONAL_FIELDS; i++) {
            fields[i] = (mask & 1L << i) == 0 ? 0 : numbers.next();
        }
        long czxid = numbers.next();
        long ctime = numbers.next();
        BinaryReader rest = new BinaryReader(numbers.bytes, numbers.position, record.end - numbers.position);
        long hash = rest.readLong();
        Object data = switch (kind) {
            case INLINE -> rest.readRaw(rest.remaining());
            case BLOB -> BlobRef.read(rest);
            case LARGE -> Objects.requireNonNull(largeValues.get(path), path);
            default -> null;
        };
        Znode znode = new Znode(
                data,
                acls.get((int) fields[ACL_ID]),
                czxid,
                czxid + fields[MZXID],
                czxid + fields[PZXID],
                ctime,
                ctime + fields[MTIME],
                (int) fields[VERSION],
                (int) fields[CREATES],
                (int) fields[AVERSION],
                (int) fields[NUM_CHILDREN],
                fields[OWNER]);
        return new ZnodeEntry(path, znode, hash, (int) fields[ACL_ID], (int) fields[EPHEMERAL_CHILDREN]);
    }

    static int dataLength(PageCursor record) {
        return (int) (numbersOf(record).next() >>> KIND_BITS);
    }

    static int aclId(PageCursor record) {
        Varint.Reader numbers = numbersOf(record);
        numbers.next();
        return (numbers.next() & 1 << ACL_ID) == 0 ? SharedAcls.OPEN : (int) numbers.next();
    }

    private static Varint.Reader numbersOf(PageCursor record) {
        return new Varint.Reader(record.page.bytes, record.valueStart);
    }
}
