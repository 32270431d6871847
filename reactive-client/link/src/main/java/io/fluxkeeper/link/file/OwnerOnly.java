package io.fluxkeeper.link.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;

/** Keeps other local users from reading a file that holds a secret or the data of closed znodes. */
public final class OwnerOnly {
    private OwnerOnly() {}

    /** Does nothing if the path is no regular file, or if its file system has no POSIX permissions. */
    public static void restrict(Path file) throws IOException {
        if (Files.isRegularFile(file)
                && file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
    }

    /** A shell creates the file of a redirection with its umask, which usually lets everybody read it. */
    public static void restrictStandardOutput() {
        try {
            Path output = Path.of("/dev/fd/1");
            // A file that only its group may read was prepared for that group, such as a peer's secret.
            if (Files.isRegularFile(output)
                    && Files.getPosixFilePermissions(output).contains(PosixFilePermission.OTHERS_READ)) {
                restrict(output);
            }
        } catch (IOException | UnsupportedOperationException notOurs) {
            System.err.println("fluxkeeper: warning: other users may be able to read the output file: " + notOurs);
        }
    }
}
