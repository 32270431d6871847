package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.tree.Znode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A cursor over encoded undo records. A record is a znode, its path, and the transaction that replaced or deleted it. */
public final class UndoRecords {
    /** An upper bound on a record's size without its author, path, ACL and data. */
    static final int OVERHEAD_BYTES = 136;

    /** Set in a record's tag if an {@link Author} follows it. The writer's bits then hold the author's length. */
    private static final int AUTHORED = 1 << 7;

    /** Set in a record's tag if the transaction deleted the znode. */
    private static final int DELETED = 1 << 8;

    public static final int UNKNOWN_WRITER = 0;

    /** The tag of a delete has a hash of its session from this bit on. */
    private static final int WRITER_SHIFT = 9;

    /** The largest prime that fits those bits. */
    private static final int WRITERS = 4_194_301;

    private final byte[] bytes;
    private final BinaryReader in;
    private int from;
    private int znodeAt;
    private int blobBytes;

    /** The code of the tier, {@link #DELETED} and the writer; 0 in a record of semantics version 7. */
    private int tag;

    private Moment replaced = new Moment(0, 0);
    private int authorAt;
    private int pathAt;

    /** Null until it is asked for, because indexing a block needs no paths. */
    private @Nullable String path;

    UndoRecords(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.in = new BinaryReader(bytes, from, to - from);
    }

    /**
     * @param writer what a delete of semantics version 8 records
     * @param author null before semantics version 9
     */
    static void write(
            BinaryWriter out,
            Moment replaced,
            String path,
            Znode znode,
            Tier tier,
            boolean deleted,
            int writer,
            @Nullable Author author) {
        int start = out.size();
        replaced.writeTo(out.writeInt(0));
        if (author != null) {
            int tagAt = out.size();
            author.writeTo(out.writeInt(0));
            int length = out.size() - tagAt - Integer.BYTES;
            out.setInt(tagAt, -(tier.code | AUTHORED | (deleted ? DELETED : 0) | length << WRITER_SHIFT));
        } else if (tier != Tier.UNRANKED) {
            out.writeInt(-(tier.code | (deleted ? DELETED | writer << WRITER_SHIFT : 0)));
        }
        out.writeInt(blobBytesOf(znode)).writeString(path);
        znode.writeTo(out);
        out.setInt(start, out.size() - start - Integer.BYTES);
    }

    static int writerOf(@Nullable SessionId session) {
        return session == null ? UNKNOWN_WRITER : 1 + Math.floorMod(session.value() * 0x9e3779b97f4a7c15L, WRITERS);
    }

    static int blobBytesOf(Znode znode) {
        return znode.blobRef() == null ? 0 : znode.dataLength();
    }

    /**
     * Moves to the next record, and returns false at the end.
     *
     * @throws MalformedBytesException if the bytes are not a record
     */
    public boolean next() {
        if (in.remaining() == 0) {
            return false;
        }
        from = in.position();
        int end = in.readCount(1) + in.position();
        replaced = Moment.read(in);
        int first = in.readInt();
        tag = first < 0 ? -first : 0;
        authorAt = in.position();
        in.skip(authorLength());
        blobBytes = first < 0 ? in.readInt() : first;
        pathAt = in.position();
        path = null;
        in.skip(in.readCount(1));
        znodeAt = in.position();
        in.skip(end - znodeAt);
        return true;
    }

    public Moment replaced() {
        return replaced;
    }

    public Tier tier() {
        return Tier.ofCode((char) (tag & (AUTHORED - 1)));
    }

    /** Whether the transaction deleted the znode. A record of {@link Tier#UNRANKED} does not tell, and returns false. */
    public boolean isDelete() {
        return (tag & DELETED) != 0;
    }

    private int authorLength() {
        return (tag & AUTHORED) == 0 ? 0 : tag >>> WRITER_SHIFT;
    }

    /** Returns null for a record from before semantics version 9. */
    public @Nullable Author author() {
        return authorLength() == 0 ? null : Author.read(bytes, authorAt, authorLength());
    }

    /** A hash of the transaction's session, or {@link #UNKNOWN_WRITER}. Semantics version 8 has it only for deletes. */
    public int writer() {
        Author author = author();
        return author == null
                ? tag >>> WRITER_SHIFT
                : writerOf(author.session().equals(SessionId.NONE) ? null : author.session());
    }

    public String path() {
        if (path == null) {
            path = new BinaryReader(bytes, pathAt, znodeAt - pathAt).readString();
        }
        return path;
    }

    public Znode znode() {
        return Znode.decode(Arrays.copyOfRange(bytes, znodeAt, in.position()));
    }

    /** The offset of the record. */
    int from() {
        return from;
    }

    public int length() {
        return in.position() - from;
    }

    /** The size of the blob that the record keeps on disk; 0 if it has none. */
    int blobBytes() {
        return blobBytes;
    }
}
