package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import java.util.ArrayList;
import java.util.List;

/**
 * Serializes consecutive log entries. Only the first entry is written with its predecessor's zxid. For each later
 * entry, the reader uses the zxid of the entry that it has just read.
 */
public final class EntryCodec {
    /** The size of an entry's fixed fields: the zxid, the chain hash and the payload length. */
    private static final int ENTRY_BYTES_MIN = 20;

    private EntryCodec() {}

    public static void write(List<ReplicatedEntry> entries, BinaryWriter out) {
        Zxid previous = entries.isEmpty() ? Zxid.ZERO : entries.get(0).previous();
        out.writeInt(entries.size()).writeLong(previous.value());
        for (ReplicatedEntry entry : entries) {
            out.writeLong(entry.zxid().value()).writeLong(entry.chain()).writeBytes(entry.payload());
        }
    }

    /**
     * Reads what {@link #write} wrote, without verifying the chain hashes.
     *
     * @throws MalformedBytesException if the bytes are not valid entries
     */
    public static List<ReplicatedEntry> read(BinaryReader in) {
        int count = in.readCount(ENTRY_BYTES_MIN);
        Zxid previous = readZxid(in);
        List<ReplicatedEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Zxid zxid = readZxid(in);
            long chain = in.readLong();
            entries.add(new ReplicatedEntry(zxid, previous, in.readBytes(), chain));
            previous = zxid;
        }
        return entries;
    }

    private static Zxid readZxid(BinaryReader in) {
        return new Zxid(in.readNonNegative("a zxid"));
    }
}
