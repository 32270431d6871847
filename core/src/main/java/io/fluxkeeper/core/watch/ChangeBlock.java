package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.value.ValueName;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.StatCodec;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A row of the change log: consecutive transactions, each whole. It grows until it is sealed; bytes written stay as they
 * are, so that what was handed out before it grew remains good. {@code core/docs/storage.md} has its format.
 */
public final class ChangeBlock {
    /** The transaction before it, at the beginning of each block. */
    static final int HEAD_BYTES = 8;

    /** Room for a transaction that is a little larger than the others. */
    static final int SPARE_BYTES = 2 << 10;

    /** About what a change takes besides its path and its data. */
    private static final int CHANGE_BYTES = 128;

    private final String key;
    private final Zxid previous;
    private Zxid last;
    /** Changes of the last transaction. */
    private int lastCount;

    /** As {@link History} has it, before the first transaction. */
    private final int historyBefore;

    private int count;
    private int length;
    private long hash;

    /** Of the data that it has only the names of. */
    private long namedBytes;

    private boolean sealed;
    /** Null once sealed. */
    private @Nullable BinaryWriter writer;
    /** The sealed bytes; null while it grows, and once they are in the store alone. */
    private byte @Nullable [] bytes;

    /** Made for the second cursor that reads it: one alone has no use for it. */
    private @Nullable PathFilter filter;

    private boolean wasRead;

    /** Whether the store was given it before the other rows of its transactions. */
    private boolean ahead;

    /** An empty one. @param previous the transaction before it in the log; zero for none @param room for its bytes */
    ChangeBlock(Zxid first, Zxid previous, int historyBefore, byte[] room) {
        this.key = keyOf(first);
        this.previous = previous;
        this.historyBefore = historyBefore;
        this.last = first;
        this.writer = new BinaryWriter(room).writeLong(previous.value());
        this.length = HEAD_BYTES;
    }

    /** 16 digits, so that keys sort as zxids do. */
    static String keyOf(Zxid first) {
        return HexFormat.of().toHexDigits(first.value());
    }

    /** The key of its row. */
    public String key() {
        return key;
    }

    /** Its bytes so far, in an array that may be longer; null when they are in the store alone. */
    public byte @Nullable [] bytes() {
        return writer == null ? bytes : writer.array();
    }

    public int length() {
        return length;
    }

    /** What it counts in the log: the data that it names stay on the disk as long as it does. */
    long weight() {
        return length + namedBytes;
    }

    void addNamed(long more) {
        namedBytes += more;
    }

    /** Tells the names of values in a stored block. */
    public static void forEachName(byte[] stored, Consumer<ValueName> names) {
        new BlockReader(stored, stored.length).forEachName(names);
    }

    /** Is told of one change. */
    public interface Changes {
        void accept(Zxid zxid, ChangeType type, String path);
    }

    /** Tells the changes in a stored block, in order. @return the last transaction with changes before it; zero for none */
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

    /** The sum of the hashes of its transactions, as {@link ChangeLog.Hash} makes them. */
    public long hash() {
        return hash;
    }

    /** The last transaction with changes before this block; zero for none. */
    Zxid previous() {
        return previous;
    }

    int historyBefore() {
        return historyBefore;
    }

    Zxid last() {
        return last;
    }

    /** How many changes the last transaction has. */
    int lastCount() {
        return lastCount;
    }

    int count() {
        return count;
    }

    /** The store is given it before the other rows of its transactions. @return the last of those */
    public Zxid goAhead() {
        ahead = true;
        return last;
    }

    boolean isAhead() {
        return ahead;
    }

    public boolean isSealed() {
        return sealed;
    }

    /** About what a transaction takes here. */
    static int bytesAbout(List<Change> changes) {
        int bytes = 0;
        for (Change change : changes) {
            byte[] data = change.valueName() == null ? change.data() : null;
            bytes += CHANGE_BYTES + change.path().value().length() + (data == null ? 0 : data.length);
        }
        return bytes;
    }

    /**
     * @param history up to it; {@link History#UNKNOWN} for a transaction that does not say it
     * @return where its bytes begin; those of the first transaction begin with the head
     */
    int append(Zxid zxid, int history, List<Change> changes) {
        BinaryWriter out = writer;
        if (out == null) {
            throw new IllegalStateException("block " + key + " is sealed");
        }
        int from = count == 0 ? 0 : length;
        int start = out.size();
        out.writeInt(0).writeLong(zxid.value());
        if (history == History.UNKNOWN) {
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
        ValueName name = change.valueName();
        if (name == null) {
            out.writeBytes(change.data());
        } else {
            name.writeTo(out.writeInt(ValueName.MARK));
            addNamed(name.length());
        }
        AclCodec.writeAcl(out, change.acl());
        AclCodec.writeAcl(out, change.otherAcl());
    }

    /** A transaction is in it. */
    void added(Zxid zxid, int changes, int newLength) {
        last = zxid;
        lastCount = changes;
        count += changes;
        length = newLength;
    }

    /** Whether it is certain, without its bytes, that nothing in it is for a subscription. */
    boolean isOfNoConcernTo(Interest interest) {
        PathFilter known = filter;
        return known != null && known.hasAllOf(length) && !known.mayConcern(interest);
    }

    /** A cursor is about to read it. @param content its bytes */
    void isRead(byte[] content) {
        if (wasRead) {
            PathFilter known = filter == null ? new PathFilter() : filter;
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

    /** Takes bytes that were stored; they are whole transactions. */
    void restore(byte[] stored) {
        writer = new BinaryWriter(stored.length + SPARE_BYTES).writeRaw(stored, 0, stored.length);
    }

    /** From now on its bytes are in the store alone. @return the array that held them; null if they were there alone */
    byte @Nullable [] forgetBytes() {
        byte[] held = bytes;
        bytes = null;
        return held;
    }
}
