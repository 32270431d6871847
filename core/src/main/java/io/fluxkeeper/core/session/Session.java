package io.fluxkeeper.core.session;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The replicated record of a client's session. A client's write does not change this record, because the expiry timer
 * lives only on the leader and the last cxid is kept in the {@link ReplyTable}. Immutable; the caller must not modify
 * the array.
 *
 * @param generation the zxid of the entry that last attached the session; writes that carry an earlier generation are
 *     rejected
 * @param passwordHash a hash of the password. Only the client knows the password itself, and the client's peer sees it
 *     briefly
 * @param windowMax the maximum number of unacknowledged writes, fixed when the session is opened
 * @param replyBytesMax the size of unacknowledged replies at which writes fail with {@code WINDOW_FULL}, fixed when the
 *     session is opened
 */
public record Session(
        SessionId id, long generation, int timeoutMillis, byte[] passwordHash, int windowMax, int replyBytesMax) {
    private static final int FORMAT = 1;

    Session attached(long newGeneration) {
        return new Session(id, newGeneration, timeoutMillis, passwordHash, windowMax, replyBytesMax);
    }

    /**
     * Whether one of the given hashes is the session's password hash. Compares in constant time.
     *
     * @param hashes one or more concatenated hashes
     */
    boolean hasPassword(byte[] hashes) {
        int length = passwordHash.length;
        boolean found = false;
        for (int from = 0; length > 0 && from + length <= hashes.length; from += length) {
            found |= MessageDigest.isEqual(passwordHash, Arrays.copyOfRange(hashes, from, from + length));
        }
        return found;
    }

    /** Writes the stored row, without the id, which is the key. */
    public void writeTo(BinaryWriter out) {
        out.writeByte(FORMAT).writeLong(generation).writeInt(timeoutMillis).writeBytes(passwordHash);
        out.writeInt(windowMax).writeInt(replyBytesMax);
    }

    /** @throws MalformedBytesException if the bytes are not exactly one session */
    public static Session decode(SessionId id, byte[] encoded) {
        BinaryReader in = new BinaryReader(encoded);
        int format = in.readByte();
        if (format != FORMAT) {
            throw new UnknownFormatException("unknown format version " + format + " in a session record");
        }
        Session session = new Session(id, in.readLong(), in.readInt(), in.readBytes(), in.readInt(), in.readInt());
        in.requireEnd();
        return session;
    }
}
