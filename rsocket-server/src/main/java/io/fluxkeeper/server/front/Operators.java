package io.fluxkeeper.server.front;

import io.fluxkeeper.core.znode.Identity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Set;

/**
 * The clients that bypass all ACLs on this peer: clients with a configured operator identity, and clients that know the
 * token in the data directory. Anyone who can read that token can read all the data anyway.
 */
public final class Operators {
    /** The token's file in the data directory, readable only by the user that runs the peer. */
    public static final String TOKEN_FILE = "operator.token";

    /** No operators. */
    public static final Operators NONE = new Operators(new byte[0], Set.of());

    private static final int TOKEN_BYTES = 32;

    private final byte[] token;
    private final Set<Identity> named;

    private Operators(byte[] token, Set<Identity> named) {
        this.token = token;
        this.named = named;
    }

    /** Loads the token, and creates it if the file is missing or was left empty by a power loss. Blocks. */
    public static Operators of(Path data, Set<Identity> named) throws IOException {
        Path file = data.resolve(TOKEN_FILE);
        if (!Files.exists(file) || Files.readString(file).trim().isEmpty()) { // trim() also removes zero bytes
            create(file);
        }
        return new Operators(Files.readString(file).strip().getBytes(StandardCharsets.UTF_8), Set.copyOf(named));
    }

    private static void create(Path file) throws IOException {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        Path temporary = file.resolveSibling(TOKEN_FILE + ".new");
        Files.deleteIfExists(temporary);
        boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (posix) {
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.writeString(
                temporary, HexFormat.of().formatHex(random) + "\n", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        if (posix) { // only POSIX systems can open a directory to fsync it
            try (FileChannel directory = FileChannel.open(file.toAbsolutePath().resolveSibling(""))) {
                directory.force(true);
            }
        }
    }

    /** The token for this peer's requests to itself. It is sent only to this peer's own port. */
    public String token() {
        return new String(token, StandardCharsets.UTF_8);
    }

    boolean isToken(byte[] credential) {
        return token.length > 0 && MessageDigest.isEqual(token, credential);
    }

    public boolean include(Identity identity) {
        return named.contains(identity);
    }
}
