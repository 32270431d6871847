package io.fluxkeeper.client.cli;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A file that is replaced atomically, and keeps its owner and permissions. A symbolic link is followed. */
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
        PosixFileAttributeView view = exists ? Files.getFileAttributeView(file, PosixFileAttributeView.class) : null;
        replace(file, data, view == null ? null : view.readAttributes());
        return true;
    }

    private static void replace(Path file, byte[] data, @Nullable PosixFileAttributes old) throws IOException {
        Path temporary = file.resolveSibling(".fluxkeeper-" + UUID.randomUUID());
        FileAttribute<?>[] closed = old == null
                ? new FileAttribute<?>[0]
                : new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                };
        try {
            try (FileChannel out = FileChannel.open(
                    temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), closed)) {
                if (old != null) {
                    PosixFileAttributeView view = Files.getFileAttributeView(
                            temporary, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                    view.setOwner(old.owner());
                    view.setGroup(old.group());
                    view.setPermissions(old.permissions());
                }
                Channels.newOutputStream(out).write(data);
                out.force(true);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
