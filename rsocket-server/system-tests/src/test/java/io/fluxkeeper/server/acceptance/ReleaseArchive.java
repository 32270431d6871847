package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;

/** Unpacks the archive that the build has made. */
final class ReleaseArchive {
    private static final Path TARGET = Path.of("target").toAbsolutePath();

    private ReleaseArchive() {}

    /** Returns an installation with class archives, which halve the startup time. Only the first test JVM creates it. */
    static synchronized Path shared() throws IOException {
        Path home = TARGET.resolve("installation");
        Path complete = home.resolve("lib/classes.fingerprint");
        try (FileChannel turn = FileChannel.open(
                        TARGET.resolve("installation.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = turn.lock()) {
            if (complete.toFile().lastModified() < newest().toFile().lastModified()) {
                run("rm", "-rf", home);
                run(unpack(home).resolve("bin/archive-classes"));
            }
        }
        return home;
    }

    /** Unpacks the archive into that directory, and returns the directory. */
    static Path unpack(Path home) throws IOException {
        run("tar", "-xzf", newest(), "--strip-components=1", "-C", Files.createDirectories(home));
        return home;
    }

    private static Path newest() throws IOException {
        try (Stream<Path> built = Files.list(TARGET)) {
            return built.filter(file -> file.getFileName().toString().matches("fluxkeeper-[0-9].*\\.tar\\.gz"))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .orElseThrow();
        }
    }

    private static void run(Object... command) {
        ChildProcess.Result result = Launcher.command(command).run();
        assertThat(result.code()).as(result.output()).isZero();
    }
}
