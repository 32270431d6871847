package io.fluxkeeper.server.front;

import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.link.tls.Secret;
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
import java.util.List;
import java.util.Set;

/**
 * The clients that bypass all ACLs on this peer: clients with a configured operator identity, and clients that know an
 * operator token. With a secret, the tokens derive from it, and so are valid at every peer. Otherwise the token is in
 * the data directory; anyone who can read it can read all the data anyway. Thread-safe.
 */
public final class Operators {
    /** The token's file in the data directory, readable only by the user that runs the peer. */
    public static final String TOKEN_FILE = "operator.token";

    /** No operators. */
    public static final Operators NONE = new Operators(new byte[0], Set.of());

    private static final int TOKEN_BYTES = 32;

    private final byte[] token;
    private final Set<Identity> named;

    /** The tokens of the secret's CAs; empty without a secret. */
    private volatile List<byte[]> shared = List.of();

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

    /** Creates the operators of a peer that has a secret. Its own token never leaves the process. */
    public static Operators withoutTokenFile(Set<Identity> named) {
        return new Operators(newToken().getBytes(StandardCharsets.UTF_8), Set.copyOf(named));
    }

    /** Accepts the holders of this secret, and no longer those of an earlier one. */
    public void accept(Secret secret) {
        shared = secret.authorities().stream()
                .map(authority -> authority.operatorToken().getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    private static String newToken() {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    private static void create(Path file) throws IOException {
        Path temporary = file.resolveSibling(TOKEN_FILE + ".new");
        Files.deleteIfExists(temporary);
        boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (posix) {
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.writeString(temporary, newToken() + "\n", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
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

    public boolean isToken(byte[] credential) {
        return isOwnToken(credential) || shared.stream().anyMatch(each -> MessageDigest.isEqual(each, credential));
    }

    boolean isOwnToken(byte[] credential) {
        return token.length > 0 && MessageDigest.isEqual(token, credential);
    }

    /** Whether the operator tokens come from a secret. */
    public boolean hasSecret() {
        return !shared.isEmpty();
    }

    public boolean include(Identity identity) {
        return named.contains(identity);
    }
}
