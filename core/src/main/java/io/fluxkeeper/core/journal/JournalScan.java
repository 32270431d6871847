package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads every readable batch of a journal. Unlike {@link JournalReader}, it continues past a damaged batch. */
public final class JournalScan {

    private static final int ALIGNMENT = 8;

    private JournalScan() {}

    interface Visitor {
        /**
         * Called for each batch with a readable header.
         *
         * @param body null if the body is damaged
         */
        void batch(BatchHeader header, @Nullable BatchBody body);
    }

    /** The names of the segment files, in batch order. */
    public static List<String> segments(FileSystemPort files) throws IOException {
        return files.list().stream().filter(Segment::isName).toList();
    }

    static void scan(FileSystemPort files, String segment, PeerId self, Visitor visitor) throws IOException {
        byte[] bytes;
        try (FileSystemPort.OpenFile file = files.open(segment)) {
            bytes = file.read(0, Math.toIntExact(file.size()));
        }
        long lastNumber = Segment.firstNumber(segment) - 1;
        for (int at = 0; at < bytes.length; ) {
            BatchHeader header = BatchHeader.read(bytes, at);
            if (header == null || header.peer() != self.value() || header.number() <= lastNumber) {
                at += ALIGNMENT;
                continue;
            }
            lastNumber = header.number();
            visitor.batch(header, bodyOf(header, bytes, at));
            at += Math.max(BatchHeader.BYTES, Math.min(header.batchBytes(), bytes.length - at));
        }
    }

    private static @Nullable BatchBody bodyOf(BatchHeader header, byte[] bytes, int at) {
        try {
            return header.hasValidBody(bytes, at)
                    ? BatchBody.read(bytes, at + BatchHeader.BYTES, header.bodyLength())
                    : null;
        } catch (MalformedBytesException malformed) {
            return null;
        }
    }

    /**
     * Returns the segment's intact entries and Multi-Paxos votes with zxids in the range ({@code after}, {@code upTo}].
     * Use {@link #decode} to read the result.
     */
    public static byte[] entries(FileSystemPort files, String segment, PeerId self, Zxid after, Zxid upTo)
            throws IOException {
        BinaryWriter out = new BinaryWriter();
        scan(files, segment, self, (header, body) -> {
            for (DurableRecord record : body == null ? List.<DurableRecord>of() : body.records()) {
                Zxid zxid = zxidOf(record);
                if (zxid.isAfter(after) && !zxid.isAfter(upTo)) {
                    BatchBody.writeRecord(out, record);
                }
            }
        });
        return out.toByteArray();
    }

    /**
     * Decodes the result of {@link #entries}.
     *
     * @throws MalformedBytesException if the bytes are not valid records
     */
    public static List<DurableRecord> decode(byte[] entries) {
        return BatchBody.read(entries, 0, entries.length).records();
    }

    /** The zxid of an entry or a vote; zero for other records. */
    public static Zxid zxidOf(DurableRecord record) {
        if (record instanceof DurableRecord.Append append) {
            return append.entry().zxid();
        }
        return record instanceof DurableRecord.Accepted vote ? vote.slot() : Zxid.ZERO;
    }
}
