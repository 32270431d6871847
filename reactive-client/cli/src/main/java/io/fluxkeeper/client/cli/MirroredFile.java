package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.cli.job.Libc;
import io.fluxkeeper.link.file.OwnerOnly;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A file that is replaced atomically, and keeps its owner, permissions, ACL and extended attributes. While it is deleted, an empty hidden
 * file beside it keeps those, even for a later process. A symbolic link is followed.
 *
 * @param closed whether only its owner may read the file, if it is new
 */
record MirroredFile(Path name, boolean closed) {
    private static final int LINKS_MAX = 40;

    /** Gives the file these contents, or deletes it for null. Returns whether that changed anything. */
    boolean update(byte @Nullable [] data) throws IOException {
        Path file = name.toAbsolutePath();
        for (int links = 0; links < LINKS_MAX && Files.isSymbolicLink(file); links++) {
            file = file.resolveSibling(Files.readSymbolicLink(file));
        }
        boolean exists = Files.exists(file, LinkOption.NOFOLLOW_LINKS);
        if (exists && !Files.isRegularFile(file)) {
            throw new IOException("it is not a regular file");
        }
        Path placeholder = placeholderOf(file);
        if (data == null) {
            if (exists) {
                replace(placeholder, new byte[0], file, false);
            }
            return Files.deleteIfExists(file);
        }
        boolean remembered = Files.isRegularFile(placeholder, LinkOption.NOFOLLOW_LINKS);
        boolean changes = !exists || Files.size(file) != data.length || !Arrays.equals(Files.readAllBytes(file), data);
        if (changes) {
            replace(file, data, exists ? file : remembered ? placeholder : null, exists);
        }
        if (remembered) {
            Files.deleteIfExists(placeholder);
        }
        return changes;
    }

    /** The name is a hash, so that it is never too long, and matches no pattern by which a program finds the file. */
    private static Path placeholderOf(Path file) {
        byte[] name = String.valueOf(file.getFileName()).getBytes(StandardCharsets.UTF_8);
        return file.resolveSibling(".fluxkeeper-deleted-" + UUID.nameUUIDFromBytes(name));
    }

    /**
     * @param model the file whose attributes to copy; null for those of a new file
     * @param exact whether to fail if the model's owner or group cannot be kept
     */
    private void replace(Path file, byte[] data, @Nullable Path model, boolean exact) throws IOException {
        // The directory keeps others from opening the new file before it has all its permissions.
        Path directory = Files.createTempDirectory(Objects.requireNonNull(file.getParent()), ".fluxkeeper-");
        Path next = directory.resolve(".new");
        try {
            if (!Files.isExecutable(directory)) { // a umask or a default ACL that is meant for files
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            }
            if (model != null) {
                removeDefaultAcl(directory);
            }
            if (model != null && (exact || Files.isReadable(model))) {
                // Copying is Java's only way to carry a POSIX ACL or a security label.
                Files.copy(model, next, StandardCopyOption.COPY_ATTRIBUTES);
                boolean _ = next.toFile().setWritable(true);
            }
            try (FileChannel out = FileChannel.open(
                    next, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
                if (model != null) {
                    copyAccess(model, next, exact);
                } else if (closed) {
                    OwnerOnly.restrict(next);
                }
                Channels.newOutputStream(out).write(data);
                out.force(true);
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
            Files.deleteIfExists(directory);
        }
    }

    /** A file without an ACL must not inherit one when it is replaced. */
    private static void removeDefaultAcl(Path directory) {
        Libc libc = Libc.load();
        if (libc != null) {
            libc.removeAttribute(directory, "system.posix_acl_default");
        }
    }

    /** Unlike {@link Files#copy}, this notices if the owner cannot be kept, and copies the ACLs of Windows. */
    private static void copyAccess(Path from, Path to, boolean exact) throws IOException {
        PosixFileAttributeView posix =
                Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (posix != null) {
            PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
            try {
                posix.setGroup(old.group());
                posix.setOwner(old.owner());
            } catch (FileSystemException denied) {
                if (exact) {
                    throw denied;
                }
            }
            boolean sameGroup = posix.readAttributes().group().equals(old.group());
            posix.setPermissions(sameGroup ? old.permissions() : forAnotherGroup(old.permissions()));
        }
        AclFileAttributeView acl = Files.getFileAttributeView(to, AclFileAttributeView.class);
        if (acl != null) {
            acl.setAcl(
                    Files.getFileAttributeView(from, AclFileAttributeView.class).getAcl());
        }
    }

    /** With another group, users move between the group and the others, so both get only what both had. */
    static Set<PosixFilePermission> forAnotherGroup(Set<PosixFilePermission> permissions) {
        String mode = PosixFilePermissions.toString(permissions);
        StringBuilder common = new StringBuilder();
        for (int i = 3; i < 6; i++) {
            common.append(mode.charAt(i) == mode.charAt(i + 3) ? mode.charAt(i) : '-');
        }
        return PosixFilePermissions.fromString(mode.substring(0, 3) + common + common);
    }
}
