package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** A checkout of Fluxkeeper that has been packaged. */
record Build(Path directory) {
    /** The checkout that this program was built from. */
    static Build own() throws IOException {
        return new Build(ownJar().resolve("../../../..").normalize());
    }

    /** Returns the path of this program's jar, {@code samples/benchmark/target/benchmark.jar}. */
    static Path ownJar() throws IOException {
        try {
            return Path.of(Build.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException impossible) {
            throw new IOException("cannot determine the location of benchmark.jar", impossible);
        }
    }

    Path server() {
        return directory.resolve("rsocket-server/target/fluxkeeper-server.jar");
    }

    /** The build's benchmark jar, which contains the build's client. */
    Path benchmark() {
        return directory.resolve("samples/benchmark/target/benchmark.jar");
    }

    /** Returns the most recently built release archive, if any. */
    Optional<Path> archive() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("rsocket-server/target"))) {
            return files.filter(file -> file.toString().endsWith(".tar.gz"))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()));
        }
    }
}
