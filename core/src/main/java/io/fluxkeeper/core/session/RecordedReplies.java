package io.fluxkeeper.core.session;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WriteReplyCodec;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The in-memory form of recorded replies, and their memory accounting.
 *
 * <p>Data from earlier releases can contain error replies with arbitrarily long paths. Such replies are kept compressed
 * ("packed"), so that the data still loads without a larger heap. Stored rows and the digest use the uncompressed form.
 */
public final class RecordedReplies {
    /**
     * The overhead charged per reply. This constant and {@link #UNCHARGED_BYTES_MAX} determine which replies are
     * evicted. All peers must evict the same replies, so changing either value needs a new semantics version.
     */
    private static final int BYTES_PER_REPLY = 32;

    private static final int UNCHARGED_BYTES_MAX = 512;

    /** The message of an eviction marker. It is part of the replicated state, so the text must not change. */
    private static final String EVICTED = "This write was executed, but its reply was evicted (replyBytesTotalMax)";

    private static final byte[] MARKER = evictionMarker(Zxid.ZERO);

    /** The size of a reply's header, which holds the reply's kind and zxid. */
    private static final int HEAD_BYTES = 1 + Long.BYTES;

    /** The offset of the compressed data in a packed reply. The data follows the header and the unpacked length. */
    private static final int DEFLATED_AT = HEAD_BYTES + Integer.BYTES;

    /** The kind byte of a packed reply. No real reply uses it. */
    private static final byte PACKED = -1;

    /**
     * Only replies of at least this size are packed. With the current limits on path length, an error reply never
     * reaches this size, so only replies from earlier releases are packed.
     */
    private static final int PACKED_BYTES_MIN = 256 << 10;

    private static final int BUFFER_BYTES = 16 << 10;

    private RecordedReplies() {}

    /**
     * Returns how many bytes a session's replies count against {@code replyBytesTotalMax}. A small reply table counts
     * as 0 bytes and is never evicted.
     */
    static long charge(long replies, long bytes) {
        long total = bytes + replies * BYTES_PER_REPLY;
        return total > UNCHARGED_BYTES_MAX ? total : 0;
    }

    /** The reply that replaces a session's evicted replies. */
    static byte[] evictionMarker(Zxid zxid) {
        return WriteReplyCodec.encode(Refused.of(zxid, ErrorCode.OUTCOME_UNKNOWN, EVICTED), new BinaryWriter());
    }

    static boolean isEvictionMarker(byte[] reply) {
        return reply.length == MARKER.length
                && reply[0] == MARKER[0]
                && Arrays.equals(reply, HEAD_BYTES, reply.length, MARKER, HEAD_BYTES, MARKER.length);
    }

    static long zxidOf(byte[] reply) {
        return new BinaryReader(reply, 1, Long.BYTES).readLong();
    }

    /** The length of the reply when unpacked. */
    public static int length(byte[] reply) {
        return isPacked(reply) ? new BinaryReader(reply, HEAD_BYTES, Integer.BYTES).readInt() : reply.length;
    }

    /** Compresses a very long error reply. Returns any other reply unchanged. */
    public static byte[] pack(byte[] reply) {
        if (reply.length < PACKED_BYTES_MIN || reply[0] != MARKER[0]) {
            return reply;
        }
        BinaryWriter out = new BinaryWriter(reply.length);
        out.writeByte(PACKED).writeLong(zxidOf(reply)).writeInt(reply.length);
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(reply);
            deflater.finish();
            byte[] buffer = new byte[BUFFER_BYTES];
            while (!deflater.finished()) {
                out.writeRaw(buffer, 0, deflater.deflate(buffer));
            }
        } finally {
            deflater.end();
        }
        return out.toByteArray();
    }

    public static byte[] unpack(byte[] reply) {
        if (!isPacked(reply)) {
            return reply;
        }
        byte[] unpacked = new byte[length(reply)];
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(reply, DEFLATED_AT, reply.length - DEFLATED_AT);
            Invariant.check(
                    inflater.inflate(unpacked) == unpacked.length,
                    "a compressed write reply is shorter than its declared length");
        } catch (DataFormatException e) {
            throw new IllegalStateException("a compressed write reply in the reply table is corrupt", e);
        } finally {
            inflater.end();
        }
        return unpacked;
    }

    private static boolean isPacked(byte[] reply) {
        return reply.length > DEFLATED_AT && reply[0] == PACKED;
    }
}
