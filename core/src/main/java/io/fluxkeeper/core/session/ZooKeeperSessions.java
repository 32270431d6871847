package io.fluxkeeper.core.session;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The ids and passwords of sessions that were taken over from ZooKeeper. */
public final class ZooKeeperSessions {
    /** Ids from here on belong to read-only sessions. No zxid, and so no owner of an ephemeral znode, is that high. */
    public static final long FIRST_READ_ONLY_ID = Long.MAX_VALUE - (1L << 48);

    /** Stands in for the password hash. No password hashes to it, so the native port cannot attach such a session. */
    private static final byte[] KEY = "session taken over; ZooKeeper ID".getBytes(StandardCharsets.US_ASCII);

    /** The top two bits of the uptime in a ZooKeeper session id, which stay zero for eight years. */
    private static final long SPARE_BITS = 3L << 54;

    /** Marks a stored id that stands for a negative one. The original's bit 62 moves to bit 54. */
    private static final long NEGATIVE = 1L << 62 | 1L << 55;

    private static final long MOVED_BIT = 1L << 54;
    private static final long PASSWORD_SEED = 0xB3415C00L;
    private static final long RANDOM_MULTIPLIER = 0x5DEECE66DL;
    private static final long RANDOM_ADDEND = 0xB;

    private ZooKeeperSessions() {}

    /** Converts an id of ZooKeeper's protocol, which is negative from {@code myid} 128 on. */
    public static SessionId fromWire(long id) {
        if (id >= 0) {
            return new SessionId(id);
        }
        return new SessionId(
                (id & SPARE_BITS) != 0
                        ? Long.MAX_VALUE
                        : (id & Long.MAX_VALUE) | NEGATIVE | (id >>> Byte.SIZE & MOVED_BIT));
    }

    /** Returns the id that ZooKeeper's clients see. */
    public static long toWire(SessionId session) {
        long id = session.value();
        return (id & NEGATIVE) != NEGATIVE || id >= FIRST_READ_ONLY_ID
                ? id
                : Long.MIN_VALUE | (id & ~(NEGATIVE | MOVED_BIT)) | (id & MOVED_BIT) << Byte.SIZE;
    }

    /** Whether a session with this id can be taken over. */
    public static boolean canKeep(long id) {
        return id != 0 && toWire(fromWire(id)) == id;
    }

    /** Creates the record of a session that has not been attached to any peer yet. */
    public static Session takenOver(long id, int timeoutMillis) {
        EnsembleSettings fixed = EnsembleSettings.DEFAULT;
        return new Session(fromWire(id), 0, timeoutMillis, KEY, fixed.windowWritesMax(), fixed.replyTableBytesMax());
    }

    static boolean isTakenOver(Session session) {
        return Arrays.equals(session.passwordHash(), KEY);
    }

    /** Returns the key that attaches a taken-over session; null if ZooKeeper would reject the password. */
    public static byte @Nullable [] keyFor(SessionId session, byte[] password) {
        return MessageDigest.isEqual(passwordOf(toWire(session)), password) ? KEY.clone() : null;
    }

    /** ZooKeeper's {@code generatePasswd}: the first bytes of a {@code java.util.Random} that is seeded with the id. */
    private static byte[] passwordOf(long id) {
        ByteBuffer password = ByteBuffer.allocate(ClientRequest.OpenSession.PASSWORD_BYTES);
        long seed = id ^ PASSWORD_SEED ^ RANDOM_MULTIPLIER;
        while (password.hasRemaining()) {
            seed = seed * RANDOM_MULTIPLIER + RANDOM_ADDEND;
            password.putInt(Integer.reverseBytes((int) (seed >>> Short.SIZE)));
        }
        return password.array();
    }
}
