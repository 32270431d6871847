package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.value.ValueName;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.PackedAcl;
import io.fluxkeeper.core.znode.Stat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A znode without its name and its children's names. Immutable: a change makes a new one, so that the old one can be
 * encoded by the store thread meanwhile. The array and the list belong to it; nobody changes them.
 */
public final class Znode {
    private static final int FORMAT = 1;

    /** Of a container. It has no owner; all else is as in {@link #FORMAT}. */
    private static final int CONTAINER_FORMAT = 2;

    /** Of one with a time to live, which is in the place of its owner. */
    private static final int TTL_FORMAT = 3;

    /** Stands for the owner of a container, as in ZooKeeper; no session is called so. */
    private static final long CONTAINER = Long.MIN_VALUE;

    /** Its bytes, or the {@link ValueName} of those that are in the journal; one field, since there are many znodes. */
    private final @Nullable Object data;

    /** Here as well, so that what replaces the znode need not look at its data. */
    private final int dataLength;

    /** Null for open to all. */
    private final @Nullable List<Acl> acl;

    // Zxids and the owner as numbers: each write reads those of the znode before it, and objects of their own would lie
    // anywhere in memory, each a wait for it.
    private final long czxid;
    private final long mzxid;
    private final long pzxid;
    /** 0 for none; below 0 the time to live in milliseconds, or {@link #CONTAINER}. */
    private final long ephemeralOwner;

    private final long ctime;
    private final long mtime;
    private final int version;

    /**
     * How often a child was created under it, ever; from it come the numbers of sequential children and the
     * {@code cversion} that clients see. Wraps at 2^31, as in ZooKeeper.
     */
    private final int creates;

    private final int aversion;
    private final int numChildren;

    private Znode(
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
        this.dataLength =
                data instanceof byte[] bytes ? bytes.length : data instanceof ValueName name ? name.length() : 0;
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

    /** One that is there from the start. */
    static Znode builtIn(int numChildren) {
        return new Znode(new byte[0], null, 0, 0, 0, 0, 0, 0, 0, 0, numChildren, 0);
    }

    /** One just created. */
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
     * One that has had a life elsewhere.
     *
     * @param stat as a client saw it there, of a znode that no session owns
     * @param creates how often a child was created under it, ever
     * @param ttlMillis null for none
     */
    public static Znode brought(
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
                container ? CONTAINER : ttlMillis == null ? 0 : -ttlMillis);
    }

    /** With other data. The version goes on with 0 after 2^31 - 1: a negative one could not be expected by anyone. */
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

    /** The same, except that a client sees other data. */
    public Znode showing(byte[] shown) {
        return holding(shown);
    }

    /** The same, with the name of its data in their place. */
    Znode naming(ValueName name) {
        return holding(name);
    }

    private Znode holding(Object held) {
        return new Znode(
                held, acl, czxid, mzxid, pzxid, ctime, mtime, version, creates, aversion, numChildren, ephemeralOwner);
    }

    /** With another ACL; all else stays, {@code mzxid} too. */
    Znode withAcl(@Nullable List<Acl> newAcl) {
        int next = aversion == Integer.MAX_VALUE ? 0 : aversion + 1;
        return new Znode(
                data, newAcl, czxid, mzxid, pzxid, ctime, mtime, version, creates, next, numChildren, ephemeralOwner);
    }

    /** With one more child; its own data and {@code mzxid} stay as they are. */
    Znode withChildCreated(Zxid zxid) {
        return withChildren(zxid, creates + 1, numChildren + 1);
    }

    /** With one child less; the number of creates only grows. */
    public Znode withChildDeleted(Zxid zxid) {
        return withChildren(zxid, creates, numChildren - 1);
    }

    /** Stands in for a znode whose row is lost, so that its descendants can stay. */
    public static Znode placeholder(@Nullable List<Acl> acl) {
        return new Znode(new byte[0], acl, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    /** With as many children as are left after rows were lost. */
    public Znode withNumChildren(int left) {
        return withChildren(pzxid(), Math.max(creates, left), left);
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

    /** Only of one without a {@link #valueName}; {@link TreeValues} has the data of all. */
    public byte @Nullable [] data() {
        if (data instanceof ValueName name) {
            throw new Invariant.Broken(name + " are not at hand");
        }
        return (byte[]) data;
    }

    /** Null if its data are in the heap. */
    public @Nullable ValueName valueName() {
        return data instanceof ValueName name ? name : null;
    }

    /** What its data, or their name, take in the heap and in its row. */
    public int heldBytes() {
        return dataLength >= ValueName.LENGTH_MIN && valueName() != null ? ValueName.BYTES : dataLength;
    }

    /** 0 also for null. */
    public int dataLength() {
        return dataLength;
    }

    /** Null for open to all. */
    public @Nullable List<Acl> acl() {
        return acl;
    }

    /** The transaction that wrote its data. */
    public Zxid mzxid() {
        return new Zxid(mzxid);
    }

    public int version() {
        return version;
    }

    /** How often its ACL was changed. */
    int aversion() {
        return aversion;
    }

    /** How often a child was created under it, ever. */
    int creates() {
        return creates;
    }

    public int numChildren() {
        return numChildren;
    }

    public boolean isEphemeral() {
        return ephemeralOwner > 0;
    }

    /** When the ensemble may delete it, by the time of the log; null for never, and while it has children. */
    @Nullable Long expiresAt() {
        return ephemeralOwner >= 0 || isContainer() || numChildren != 0 ? null : mtime - ephemeralOwner;
    }

    boolean isContainer() {
        return ephemeralOwner == CONTAINER;
    }

    /** Whether it is a container that has had children and has none any more. */
    boolean isLeftContainer() {
        return isContainer() && creates != 0 && numChildren == 0;
    }

    /** The transaction that last created or deleted a child. */
    public Zxid pzxid() {
        return new Zxid(pzxid);
    }

    /** {@link SessionId#NONE} for a persistent one and for a container. */
    SessionId ephemeralOwner() {
        return isEphemeral() ? new SessionId(ephemeralOwner) : SessionId.NONE;
    }

    /** What a client sees. */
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

    /** Its bytes in the store. */
    public void writeTo(BinaryWriter out) {
        out.writeByte(isContainer() ? CONTAINER_FORMAT : ephemeralOwner < 0 ? TTL_FORMAT : FORMAT);
        out.writeLong(czxid).writeLong(mzxid).writeLong(pzxid);
        out.writeLong(ctime).writeLong(mtime);
        out.writeInt(version).writeInt(creates).writeInt(aversion).writeInt(numChildren);
        if (!isContainer()) {
            out.writeLong(Math.abs(ephemeralOwner));
        }
        AclCodec.writeAcl(out, acl);
        if (data instanceof ValueName name) {
            name.writeTo(out.writeInt(ValueName.MARK));
        } else {
            out.writeBytes((byte[]) data);
        }
    }

    /** @throws MalformedBytesException if these are not the bytes of one znode */
    public static Znode decode(byte[] encoded) {
        BinaryReader in = new BinaryReader(encoded);
        int format = in.readByte();
        if (format < FORMAT || format > TTL_FORMAT) {
            throw new UnknownFormatException("znode format " + format + " is unknown");
        }
        try {
            long czxid = in.readNotNegative("a zxid");
            long mzxid = in.readNotNegative("a zxid");
            long pzxid = in.readNotNegative("a zxid");
            long ctime = in.readLong();
            long mtime = in.readLong();
            int version = in.readInt();
            int creates = in.readInt();
            int aversion = in.readInt();
            int numChildren = in.readInt();
            long said = format == CONTAINER_FORMAT ? CONTAINER : in.readNotNegative("an owner");
            long owner = format == TTL_FORMAT ? -said : said;
            List<Acl> acl = AclCodec.readAcl(in);
            ValueName name = ValueName.readIfMarked(in);
            Object data = name == null ? in.readNullableBytes() : name;
            in.requireEnd();
            return new Znode(
                    data, acl, czxid, mzxid, pzxid, ctime, mtime, version, creates, aversion, numChildren, owner);
        } catch (IllegalArgumentException e) { // permissions that there are not
            throw new MalformedBytesException("not a znode: " + e.getMessage());
        }
    }
}
