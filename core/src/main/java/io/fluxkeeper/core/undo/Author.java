package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The client of a transaction, which each record names from {@link Rule#UNDO_AUTHORS} on. It never holds a secret.
 *
 * @param session {@link SessionId#NONE} for a write outside any session
 * @param name empty if the client has neither an identity nor an address
 */
public record Author(SessionId session, Kind kind, String name) {
    private static final int NAME_BYTES_MAX = 48;

    /** The most that an author adds to a record. */
    static final int BYTES_MAX = Long.BYTES + 1 + NAME_BYTES_MAX;

    /** What the name is. Records store the ordinal. */
    public enum Kind {
        /** The ensemble itself, which expires znodes and deletes empty containers. */
        ENSEMBLE,
        /** The IP address of an anonymous client. */
        ADDRESS,
        /** The IP address of an operator who has no other identity. */
        OPERATOR,
        USER,
        /** A scheme, a colon and an id. */
        IDENTITY
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    /** Names a client by its user, or else by its first other identity, or else by its address. */
    static Author of(@Nullable SessionId session, List<Identity> identities) {
        Kind kind = session == null && identities.isEmpty() ? Kind.ENSEMBLE : Kind.ADDRESS;
        String address = "";
        String other = null;
        SessionId id = session == null ? SessionId.NONE : session;
        for (Identity identity : identities) {
            switch (identity.scheme()) {
                case Users.SCHEME -> {
                    return new Author(id, Kind.USER, shortened(identity.id()));
                }
                case "ip" -> address = identity.id();
                case "super" -> kind = Kind.OPERATOR;
                case "digest" ->
                    other = other == null ? "digest:" + identity.id().split(":", 2)[0] : other;
                default -> other = other == null ? identity.scheme() + ":" + identity.id() : other;
            }
        }
        return other == null
                ? new Author(id, kind, shortened(address))
                : new Author(id, Kind.IDENTITY, shortened(other));
    }

    private static String shortened(String name) {
        int end = name.length() <= NAME_BYTES_MAX ? name.length() : NAME_BYTES_MAX;
        while (end > 0
                && (Character.isHighSurrogate(name.charAt(end - 1))
                        || BinaryWriter.utf8Length(name.substring(0, end)) > NAME_BYTES_MAX)) {
            end--;
        }
        return name.substring(0, end);
    }

    /** Writes the author without its length. */
    void writeTo(BinaryWriter out) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        out.writeLong(session.value()).writeByte(kind.ordinal()).writeRaw(text, 0, text.length);
    }

    static Author read(byte[] bytes, int from, int length) {
        BinaryReader in = new BinaryReader(bytes, from, length);
        SessionId session = new SessionId(in.readNonNegative("a session id"));
        Kind kind = KINDS.get(in.readByte());
        return new Author(session, kind, new String(bytes, in.position(), in.remaining(), StandardCharsets.UTF_8));
    }
}
