package io.fluxkeeper.client.cli;

import com.sun.jna.NativeLibrary;
import io.fluxkeeper.client.cli.job.Libc;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A file that is replaced atomically, and keeps its owner, permissions, ACL and extended attributes. A symbolic link is followed. */
record MirroredFile(Path name) {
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
        if (data == null) {
            return Files.deleteIfExists(file);
        }
        if (exists && Files.size(file) == data.length && Arrays.equals(Files.readAllBytes(file), data)) {
            return false;
        }
        replace(file, data, exists);
        return true;
    }

    private static void replace(Path file, byte[] data, boolean exists) throws IOException {
        // The directory keeps others from opening the new file before it has all its permissions.
        Path directory = Files.createTempDirectory(Objects.requireNonNull(file.getParent()), ".fluxkeeper-");
        Path next = directory.resolve(".new");
        try {
            if (!Files.isExecutable(directory)) { // a umask or a default ACL that is meant for files
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            }
            if (exists) {
                removeDefaultAcl(directory);
                // Copying is Java's only way to carry a POSIX ACL or a security label.
                Files.copy(file, next, StandardCopyOption.COPY_ATTRIBUTES);
                boolean unused = next.toFile().setWritable(true);
            }
            try (FileChannel out = FileChannel.open(
                    next, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
                if (exists) {
                    copyAccess(file, next);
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
        NativeLibrary libc = Libc.load();
        if (libc != null) {
            libc.getFunction("removexattr").invokeInt(new Object[] {directory.toString(), "system.posix_acl_default"});
        }
    }

    /** Unlike {@link Files#copy}, this fails if the owner cannot be kept, and copies the ACLs of Windows. */
    private static void copyAccess(Path from, Path to) throws IOException {
        PosixFileAttributeView posix =
                Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (posix != null) {
            PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
            posix.setOwner(old.owner());
            posix.setGroup(old.group());
            posix.setPermissions(old.permissions());
        }
        AclFileAttributeView acl = Files.getFileAttributeView(to, AclFileAttributeView.class);
        if (acl != null) {
            acl.setAcl(
                    Files.getFileAttributeView(from, AclFileAttributeView.class).getAcl());
        }
    }
}
