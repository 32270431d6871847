package io.fluxkeeper.client.cli.job;

import com.sun.jna.NativeLibrary;
import java.io.File;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Loads Linux's C library through JNA, which must first unpack its own library into a directory. */
public final class Libc {
    private static final String DIRECTORY = "jna.tmpdir";

    private Libc() {}

    /** Returns null on other systems, and where no directory can hold JNA's library. */
    public static @Nullable NativeLibrary load() {
        if (!System.getProperty("os.name").equals("Linux")) {
            return null;
        }
        // JNA logs a stack trace for a directory that it cannot write to, and by default uses the user's home.
        Optional<String> directory = Stream.of(
                        System.getProperty(DIRECTORY),
                        System.getProperty("java.io.tmpdir"),
                        System.getenv("TMPDIR"),
                        System.getenv("XDG_RUNTIME_DIR"),
                        "/var/tmp",
                        "/dev/shm")
                .filter(name -> name != null && new File(name).isDirectory() && new File(name).canWrite())
                .findFirst();
        if (directory.isEmpty()) {
            return null;
        }
        System.setProperty(DIRECTORY, directory.get());
        System.getProperties().putIfAbsent("jna.platform.library.path", ""); // otherwise JNA runs ldconfig
        try {
            return NativeLibrary.getProcess();
        } catch (LinkageError unavailable) {
            return null;
        }
    }
}
