package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A checkout of Fluxkeeper that has been packaged. */
record Build(Path directory) {
    /** The checkout that this program was built from. */
    static Build own() throws IOException {
        return new Build(ownJar().resolve("../../../..").normalize());
    }

    /** {@code samples/benchmark/target/benchmark.jar}. */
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

    /**
     * The JVM options that the build's launcher gives a peer, followed by {@code more}. Older launchers set no options
     * that matter here.
     */
    List<String> jvmOptions(String... more) {
        Path file = directory.resolve("rsocket-server/src/package/bin/server.options");
        List<String> options = new ArrayList<>(Files.exists(file) ? List.of("@" + file) : List.of());
        options.addAll(List.of(more));
        return options;
    }
}
