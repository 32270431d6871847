package io.fluxkeeper.core.session;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unacknowledged replies of an ended session, kept for a while. A client that retries a write after its session
 * ended still learns whether the write was applied. Immutable; owns its arrays.
 *
 * @param ended the transaction that ended the session
 * @param firstCxid the cxid of the first reply
 * @param replies consecutive encoded replies, packed by {@link RecordedReplies#pack}
 */
public record EndedSession(Zxid ended, SessionId id, long firstCxid, List<byte[]> replies) {
    private static final int FORMAT = 1;

    /** Returns the encoded reply; null if it is not kept. */
    byte @Nullable [] find(long cxid) {
        long index = cxid - firstCxid;
        return index < 0 || index >= replies.size() ? null : RecordedReplies.unpack(replies.get((int) index));
    }

    /** The bytes that these replies count against {@code replyBytesTotalMax}; see {@link RecordedReplies#charge}. */
    long charge() {
        return RecordedReplies.charge(
                replies.size(),
                replies.stream().mapToLong(RecordedReplies::length).sum());
    }

    /** Whether the reply to this write was evicted before the client acknowledged it. */
    boolean evicted(long cxid) {
        return cxid < firstCxid && !replies.isEmpty() && RecordedReplies.isEvictionMarker(replies.get(0));
    }

    /** Returns a copy whose replies are replaced by an eviction marker. */
    EndedSession withoutReplies() {
        return new EndedSession(
                ended, id, firstCxid + replies.size() - 1, List.of(RecordedReplies.evictionMarker(ended)));
    }

    /** Writes the stored row, without {@link #ended}, which is the key. */
    public void writeTo(BinaryWriter out) {
        out.writeByte(FORMAT).writeLong(id.value()).writeLong(firstCxid).writeInt(replies.size());
        for (byte[] reply : replies) {
            out.writeBytes(RecordedReplies.unpack(reply));
        }
    }

    /** @throws MalformedBytesException if the bytes are not a valid ended session */
    public static EndedSession decode(Zxid ended, byte[] encoded) {
        BinaryReader in = new BinaryReader(encoded);
        int format = in.readByte();
        if (format != FORMAT) {
            throw new UnknownFormatException("unknown format version " + format + " in the record of a closed session");
        }
        long id = in.readLong();
        if (id <= 0) {
            throw new MalformedBytesException("invalid session id " + id);
        }
        long firstCxid = in.readLong();
        int count = in.readCount(Integer.BYTES);
        List<byte[]> replies = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            replies.add(RecordedReplies.pack(in.readBytes()));
        }
        in.requireEnd();
        return new EndedSession(ended, new SessionId(id), firstCxid, replies);
    }
}
