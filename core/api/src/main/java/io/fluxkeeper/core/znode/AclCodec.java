package io.fluxkeeper.core.znode;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes identities and ACLs for the log, the store and the API. Clients rely on this format: it must not change. */
public final class AclCodec {
    private static final int ANYONE = 0;
    private static final int NAMED = 1;

    private AclCodec() {}

    /** Encodes an identity. {@code world:anyone} takes a single byte and can be decoded without allocation. */
    public static void writeIdentity(BinaryWriter out, Identity identity) {
        if (identity.equals(Identity.ANYONE)) {
            out.writeByte(ANYONE);
            return;
        }
        out.writeByte(NAMED).writeString(identity.scheme()).writeString(identity.id());
    }

    public static Identity readIdentity(BinaryReader in) {
        int kind = in.readByte();
        return switch (kind) {
            case ANYONE -> Identity.ANYONE;
            case NAMED -> new Identity(in.readString(), in.readString());
            default -> throw new MalformedBytesException("unknown type " + kind + " in an encoded client identity");
        };
    }

    /** @param acl null means open to all, and is encoded differently from an empty list */
    public static void writeAcl(BinaryWriter out, @Nullable List<Acl> acl) {
        if (acl == null) {
            out.writeByte(0);
            return;
        }
        if (acl instanceof PackedAcl packed) {
            packed.writeTo(out);
            return;
        }
        out.writeByte(1).writeInt(acl.size());
        for (Acl entry : acl) {
            out.writeInt(entry.permissions());
            writeIdentity(out, entry.identity());
        }
    }

    /** @throws IllegalArgumentException if the permission bits are invalid */
    public static @Nullable List<Acl> readAcl(BinaryReader in) {
        if (!in.readBoolean()) {
            return null;
        }
        int count = in.readCount(4 + 1);
        List<Acl> acl = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            acl.add(new Acl(in.readInt(), readIdentity(in)));
        }
        return List.copyOf(acl);
    }
}
