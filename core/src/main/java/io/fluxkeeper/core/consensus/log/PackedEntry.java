package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.value.BlobSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry in a block of {@link PackedEntries}: zxid, chain hash, and either the payload or a blob reference.
 *
 * @param at the offset of an inline payload in the block
 * @param name the blob reference; null if the payload is inline
 */
record PackedEntry(
        Zxid zxid,
        Zxid previous,
        long chain,
        int length,
        byte[] block,
        int at,
        @Nullable BlobRef name) {
    /** The size of an entry's fixed fields: the zxid, the chain hash and the payload length. */
    private static final int HEAD_BYTES = 20;

    static int bytesOf(ReplicatedEntry entry, boolean asBlobRef) {
        return HEAD_BYTES + (asBlobRef ? BlobRef.BYTES : entry.payload().length);
    }

    static void write(ReplicatedEntry entry, boolean asBlobRef, BinaryWriter out) {
        out.writeLong(entry.zxid().value()).writeLong(entry.chain());
        if (asBlobRef) {
            new BlobRef(entry.zxid().value(), 0, entry.payload().length, entry.checksum())
                    .writeTo(out.writeInt(BlobRef.MARK));
        } else {
            out.writeBytes(entry.payload());
        }
    }

    /**
     * Parses all entries of a block.
     *
     * @param before the zxid that precedes the block's first entry
     */
    static List<PackedEntry> readAll(Zxid before, byte[] block, int length) {
        List<PackedEntry> entries = new ArrayList<>();
        BinaryReader in = new BinaryReader(block, 0, length);
        Zxid previous = before;
        while (in.remaining() > 0) {
            Zxid zxid = new Zxid(in.readLong());
            long chain = in.readLong();
            BlobRef name = BlobRef.readIfMarked(in);
            int bytes = name == null ? in.readInt() : name.length();
            entries.add(new PackedEntry(zxid, previous, chain, bytes, block, in.position(), name));
            in.skip(name == null ? bytes : 0);
            previous = zxid;
        }
        return entries;
    }

    /** Returns the entry with its own copy of the payload. */
    ReplicatedEntry unpacked(BlobSource journal) {
        // The journal may load a blob's bytes lazily, so the checksum cannot be computed yet. Take it from the blob
        // reference.
        return name == null
                ? new ReplicatedEntry(zxid, previous, Arrays.copyOfRange(block, at, at + length), chain)
                : new ReplicatedEntry(zxid, previous, journal.bytesOf(name), chain, name.checksum());
    }
}
