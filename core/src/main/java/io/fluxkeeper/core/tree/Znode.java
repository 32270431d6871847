package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.PackedAcl;
import io.fluxkeeper.core.znode.Stat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A znode without its path and its children's names. Immutable, so that the store thread can encode one version while
 * newer ones are created. Callers must not modify the data array or the ACL.
 */
public final class Znode {
    private static final int FORMAT = 1;

    /** The format of a container: the same as {@link #FORMAT}, without the owner field. */
    private static final int CONTAINER_FORMAT = 2;

    /** The format of a TTL znode: the owner field holds the TTL. */
    private static final int TTL_FORMAT = 3;

    /** The owner value that marks a container, as in ZooKeeper. No session has this id. */
    private static final long CONTAINER = Long.MIN_VALUE;

    /** Either the data bytes or the {@link BlobRef} of a blob. One field serves both, to keep znodes small. */
    private final @Nullable Object data;

    /** The length of the data, cached so that replacing the znode does not have to access the data array. */
    private final int dataLength;

    /** The znode's ACL; null if the znode is open to all clients. */
    private final @Nullable List<Acl> acl;

    // The zxids and the owner are primitives because every write reads them from the previous version, and each
    // separate object would cost a cache miss.
    final long czxid;
    final long mzxid;
    final long pzxid;
    /**
     * Encodes the znode's kind. A positive value is the id of the session that owns an ephemeral znode. 0 marks a
     * persistent znode, and {@link #CONTAINER} marks a container. Any other negative value is a TTL in milliseconds,
     * negated.
     */
    final long ephemeralOwner;

    final long ctime;
    final long mtime;
    private final int version;

    /**
     * The number of children ever created. Sequence numbers and the client-visible {@code cversion} are derived from
     * it. Wraps at 2^31, as in ZooKeeper.
     */
    private final int creates;

    private final int aversion;
    private final int numChildren;

    Znode(
            @Nullable Object data,
            @Nullable List<Acl> acl,
            long czxid,
            long mzxid,
            long pzxid,
            long ctime,
            long mtime,
            int version,
            int creates,
            int aversion,
            int numChildren,
            long ephemeralOwner) {
        this.data = data;
        this.dataLength = data instanceof byte[] bytes ? bytes.length : data instanceof BlobRef ref ? ref.length() : 0;
        this.acl = PackedAcl.forStorage(acl);
        this.czxid = czxid;
        this.mzxid = mzxid;
        this.pzxid = pzxid;
        this.ctime = ctime;
        this.mtime = mtime;
        this.version = version;
        this.creates = creates;
        this.aversion = aversion;
        this.numChildren = numChildren;
        this.ephemeralOwner = ephemeralOwner;
    }

    /** Returns one of the znodes that every tree starts with. */
    static Znode builtIn(int numChildren) {
        return new Znode(new byte[0], null, 0, 0, 0, 0, 0, 0, 0, 0, numChildren, 0);
    }

    /** Returns a newly created znode. */
    static Znode created(
            byte @Nullable [] data,
            @Nullable List<Acl> acl,
            Zxid zxid,
            long timeMillis,
            CreateMode mode,
            @Nullable Long ttl,
            SessionId session) {
        long now = zxid.value();
        long owner = mode.isEphemeral()
                ? session.value()
                : mode == CreateMode.CONTAINER ? CONTAINER : ttl == null ? 0 : -ttl;
        return new Znode(data, acl, now, now, now, timeMillis, timeMillis, 0, 0, 0, 0, owner);
    }

    /**
     * Returns a znode imported from ZooKeeper.
     *
     * @param stat the original stat; the znode must not be ephemeral
     * @param creates the number of children ever created under it
     * @param ttlMillis null if it has no TTL
     */
    public static Znode imported(
            byte @Nullable [] data,
            @Nullable List<Acl> acl,
            Stat stat,
            int creates,
            boolean container,
            @Nullable Long ttlMillis) {
        return new Znode(
                data,
                acl,
                stat.czxid().value(),
                stat.mzxid().value(),
                stat.pzxid().value(),
                stat.ctime(),
                stat.mtime(),
                stat.version(),
                creates,
                stat.aversion(),
                stat.numChildren(),
                container
                        ? CONTAINER
                        : ttlMillis == null ? stat.ephemeralOwner().value() : -ttlMillis);
    }

    /**
     * Returns a copy with new data and the next version. After {@code Integer.MAX_VALUE} the version wraps to 0 instead
     * of becoming negative, because clients of earlier releases cannot pass a negative version as the expected one.
     */
    Znode withData(byte @Nullable [] newData, Zxid zxid, long timeMillis) {
        int next = version == Integer.MAX_VALUE ? 0 : version + 1;
        return new Znode(
                newData,
                acl,
                czxid,
                zxid.value(),
                pzxid,
                ctime,
                timeMillis,
                next,
                creates,
                aversion,
                numChildren,
                ephemeralOwner);
    }

    /**
     * Returns a copy whose data is a value computed at read time, such as quota usage. Versions and zxids are
     * unchanged.
     */
    public Znode withDisplayedData(byte[] shown) {
        return withContent(shown);
    }

    /** Returns a copy that holds a blob reference instead of the data. */
    public Znode withBlobRef(BlobRef ref) {
        return withContent(ref);
    }

    /** Returns a copy with the data or blob reference of another znode. */
    Znode withContentOf(Znode other) {
        return withContent(other.data);
    }

    private Znode withContent(@Nullable Object held) {
        return new Znode(
                held, acl, czxid, mzxid, pzxid, ctime, mtime, version, creates, aversion, numChildren, ephemeralOwner);
    }

    /** Returns a copy of a new znode with another ACL, and the same ACL version. */
    Znode withInitialAcl(@Nullable List<Acl> initial) {
        return new Znode(
                data,
                initial,
                czxid,
                mzxid,
                pzxid,
                ctime,
                mtime,
                version,
                creates,
                aversion,
                numChildren,
                ephemeralOwner);
    }

    /** Returns a copy with a new ACL and the next ACL version. {@code mzxid} does not change. */
    Znode withAcl(@Nullable List<Acl> newAcl) {
        int next = aversion == Integer.MAX_VALUE ? 0 : aversion + 1;
        return new Znode(
                data, newAcl, czxid, mzxid, pzxid, ctime, mtime, version, creates, next, numChildren, ephemeralOwner);
    }

    /** Returns a copy with one more child. The data and {@code mzxid} do not change. */
    Znode withChildCreated(Zxid zxid) {
        return withChildren(zxid, creates + 1, numChildren + 1);
    }

    /** Returns a copy with one child fewer. The number of children ever created does not change. */
    public Znode withChildDeleted(Zxid zxid) {
        return withChildren(zxid, creates, numChildren - 1);
    }

    /** Returns an empty znode to replace one whose row is lost, so that its descendants can be kept. */
    public static Znode placeholder(@Nullable List<Acl> acl) {
        return new Znode(new byte[0], acl, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    /** Returns a copy with the given child count. Used to correct the count when a damaged state has lost children. */
    public Znode withNumChildren(int left) {
        return withChildren(pzxid(), Math.max(creates, left), left);
    }

    /** Returns a copy whose next sequential child gets at least this number. An overflowed counter stays as it is. */
    Znode withCreatesAtLeast(int next) {
        return creates < 0 || creates >= next ? this : withChildren(pzxid(), next, numChildren);
    }

    Znode withVersionsAtLeast(int ofData, int ofAcl) {
        return new Znode(
                data,
                acl,
                czxid,
                mzxid,
                pzxid,
                ctime,
                mtime,
                Math.max(version, ofData),
                creates,
                Math.max(aversion, ofAcl),
                numChildren,
                ephemeralOwner);
    }

    private Znode withChildren(Zxid zxid, int newCreates, int newNumChildren) {
        return new Znode(
                data,
                acl,
                czxid,
                mzxid,
                zxid.value(),
                ctime,
                mtime,
                version,
                newCreates,
                aversion,
                newNumChildren,
                ephemeralOwner);
    }

    /**
     * Returns the data, which must not be a blob (see {@link #blobRef}). {@link ZnodeDataSource} can also read blobs.
     */
    public byte @Nullable [] data() {
        if (data instanceof BlobRef ref) {
            throw new Invariant.Broken("znode data (" + ref + ") must be read from the journal, not from the heap");
        }
        return (byte[]) data;
    }

    /** Returns the blob reference, or null if the data is on the heap. */
    public @Nullable BlobRef blobRef() {
        return data instanceof BlobRef ref ? ref : null;
    }

    /**
     * The number of bytes that this znode holds for its data, both on the heap and in its stored row. For a blob this
     * is the size of the reference; otherwise it is the length of the data.
     */
    public int heldBytes() {
        return dataLength >= BlobRef.LENGTH_MIN && blobRef() != null ? BlobRef.BYTES : dataLength;
    }

    /** The length of the data; 0 if the data is null. */
    public int dataLength() {
        return dataLength;
    }

    /** Returns the znode's ACL; null if the znode is open to all clients. */
    public @Nullable List<Acl> acl() {
        return acl;
    }

    /** The transaction that last wrote the data. */
    public Zxid mzxid() {
        return new Zxid(mzxid);
    }

    /** The time at which the data was last written. */
    public long mtime() {
        return mtime;
    }

    /** Whether both are versions of one znode, with no ACL change between them. */
    public boolean hasCreationAndAclOf(Znode other) {
        return czxid == other.czxid && aversion == other.aversion;
    }

    /** False if the other is missing, or is a later znode at the same path. */
    public boolean isSameZnodeAs(@Nullable Znode other) {
        return other != null && czxid == other.czxid;
    }

    public Zxid czxid() {
        return new Zxid(czxid);
    }

    public long ctime() {
        return ctime;
    }

    public boolean hasMzxidOf(Znode other) {
        return mzxid == other.mzxid;
    }

    public int version() {
        return version;
    }

    /** The number of ACL changes. */
    public int aversion() {
        return aversion;
    }

    /** The number of children ever created. */
    public int creates() {
        return creates;
    }

    public int numChildren() {
        return numChildren;
    }

    public boolean isEphemeral() {
        return ephemeralOwner > 0;
    }

    /**
     * The time at which the TTL expires, measured by transaction timestamps; null if the znode has no TTL or has
     * children.
     */
    @Nullable Long expiresAt() {
        return ephemeralOwner >= 0 || isContainer() || numChildren != 0 ? null : mtime - ephemeralOwner;
    }

    /** Returns the TTL in milliseconds; null if the znode has no TTL. */
    public @Nullable Long ttlMillis() {
        return ephemeralOwner >= 0 || isContainer() ? null : -ephemeralOwner;
    }

    public boolean isContainer() {
        return ephemeralOwner == CONTAINER;
    }

    /** Whether this is an empty container that has had at least one child. */
    boolean isEmptiedContainer() {
        return isContainer() && creates != 0 && numChildren == 0;
    }

    /** The transaction that last created or deleted a child. */
    public Zxid pzxid() {
        return new Zxid(pzxid);
    }

    /** The owning session; {@link SessionId#NONE} unless the znode is ephemeral. */
    public SessionId ephemeralOwner() {
        return isEphemeral() ? new SessionId(ephemeralOwner) : SessionId.NONE;
    }

    /** Returns the stat that clients see. */
    public Stat stat() {
        return new Stat(
                new Zxid(czxid),
                new Zxid(mzxid),
                ctime,
                mtime,
                version,
                2 * creates - numChildren,
                aversion,
                ephemeralOwner(),
                dataLength,
                numChildren,
                new Zxid(pzxid));
    }

    /** Writes the stored form of the znode. */
    public void writeTo(BinaryWriter out) {
        out.writeByte(isContainer() ? CONTAINER_FORMAT : ephemeralOwner < 0 ? TTL_FORMAT : FORMAT);
        out.writeLong(czxid).writeLong(mzxid).writeLong(pzxid);
        out.writeLong(ctime).writeLong(mtime);
        out.writeInt(version).writeInt(creates).writeInt(aversion).writeInt(numChildren);
        if (!isContainer()) {
            out.writeLong(Math.abs(ephemeralOwner));
        }
        AclCodec.writeAcl(out, acl);
        if (data instanceof BlobRef ref) {
            ref.writeTo(out.writeInt(BlobRef.MARK));
        } else {
            out.writeBytes((byte[]) data);
        }
    }

    /** The number of bytes that {@link #writeTo} writes. */
    public int encodedBytes() {
        int fixed = 1 + (isContainer() ? 5 : 6) * Long.BYTES + 5 * Integer.BYTES;
        return fixed + PackedAcl.encodedBytes(acl) + heldBytes();
    }

    /** @throws MalformedBytesException if the bytes are not exactly one encoded znode */
    public static Znode decode(byte[] encoded) {
        BinaryReader in = new BinaryReader(encoded);
        int format = in.readByte();
        if (format < FORMAT || format > TTL_FORMAT) {
            throw new UnknownFormatException("znode format " + format + " is unknown");
        }
        try {
            long czxid = in.readNonNegative("a zxid");
            long mzxid = in.readNonNegative("a zxid");
            long pzxid = in.readNonNegative("a zxid");
            long ctime = in.readLong();
            long mtime = in.readLong();
            int version = in.readInt();
            int creates = in.readInt();
            int aversion = in.readInt();
            int numChildren = in.readInt();
            long storedOwner = format == CONTAINER_FORMAT ? CONTAINER : in.readNonNegative("an owner");
            long owner = format == TTL_FORMAT ? -storedOwner : storedOwner;
            List<Acl> acl = AclCodec.readAcl(in);
            BlobRef ref = BlobRef.readIfMarked(in);
            Object data = ref == null ? in.readNullableBytes() : ref;
            in.requireEnd();
            return new Znode(
                    data, acl, czxid, mzxid, pzxid, ctime, mtime, version, creates, aversion, numChildren, owner);
        } catch (IllegalArgumentException e) { // invalid permission bits
            throw new MalformedBytesException("invalid znode: " + e.getMessage());
        }
    }

    /**
     * Returns the blob reference of an encoded znode; null if it has none. A reference is always at the end of the row,
     * so most rows can be ruled out without decoding them.
     */
    public static @Nullable BlobRef blobRefOf(byte[] encoded) {
        int mark = encoded.length - BlobRef.BYTES - Integer.BYTES;
        boolean inline = mark > 0
                && encoded[0] >= FORMAT
                && encoded[0] <= TTL_FORMAT
                && new BinaryReader(encoded, mark, Integer.BYTES).readInt() != BlobRef.MARK;
        return inline ? null : decode(encoded).blobRef();
    }
}
