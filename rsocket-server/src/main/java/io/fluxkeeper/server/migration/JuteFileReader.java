package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads ZooKeeper's Jute encoding: big-endian numbers, and length-prefixed strings, arrays and lists. */
final class JuteFileReader {
    /** The maximum length of an array; a larger one indicates corruption. */
    static final int BYTES_MAX = 256 << 20;

    /** The format number in the header of snapshots and logs. */
    static final int FORMAT = 2;

    private final DataInputStream in;

    JuteFileReader(InputStream in) {
        this.in = new DataInputStream(in);
    }

    JuteFileReader(byte[] bytes) {
        this(new ByteArrayInputStream(bytes));
    }

    void requireHeader(int magic) throws IOException {
        if (readInt() != magic || readInt() != FORMAT) {
            throw new DamagedFileException("the file header is invalid");
        }
        readLong();
    }

    /** Returns the number of unread bytes. The result is exact only if this reader was created from a byte array. */
    int remaining() throws IOException {
        return in.available();
    }

    long readLong() throws IOException {
        return in.readLong();
    }

    int readInt() throws IOException {
        return in.readInt();
    }

    boolean readBoolean() throws IOException {
        return in.readByte() != 0;
    }

    int readByte() throws IOException {
        return in.readUnsignedByte();
    }

    /** Reads the element count of a list. */
    int readCount() throws IOException {
        return Math.max(0, in.readInt());
    }

    byte @Nullable [] readBytes() throws IOException {
        int length = in.readInt();
        if (length < 0) {
            return null;
        }
        if (length > BYTES_MAX) {
            throw new DamagedFileException("a field has an invalid length of " + length + " bytes");
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }

    String readText() throws IOException {
        byte[] bytes = readBytes();
        return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
    }

    /**
     * Reads the optional list of paths at the end of a record. Returns an empty list if the record ends here, or if the
     * remaining bytes are ZooKeeper's digest and not a list of paths.
     */
    List<String> readPathsIfAny() throws IOException {
        List<String> paths = new ArrayList<>();
        try {
            for (int left = readCount(); left > 0; left--) {
                paths.add(readText());
            }
        } catch (EOFException | DamagedFileException noList) {
            return List.of();
        }
        return paths.stream().allMatch(path -> path.startsWith("/")) ? paths : List.of();
    }

    /** Reads an ACL. Returns null if the ACL is empty or grants all permissions to everyone. */
    @Nullable List<Acl> readAcl() throws IOException {
        List<Acl> acl = new ArrayList<>();
        for (int left = readCount(); left > 0; left--) {
            int permissions = readInt();
            Identity identity = new Identity(readText(), readText());
            acl.add(new Acl(permissions & Acl.ALL, identity)); // other bits grant no permission
        }
        return acl.isEmpty() || acl.equals(List.of(Acl.OPEN)) ? null : List.copyOf(acl);
    }
}
