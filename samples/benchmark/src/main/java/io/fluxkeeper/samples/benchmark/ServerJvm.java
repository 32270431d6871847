package io.fluxkeeper.samples.benchmark;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The Java installation that runs a build's peers, and options beyond the launcher's. */
record ServerJvm(Path home, List<String> options) {
    static final String PREFIX = "jvm:";
    static final ServerJvm OWN = new ServerJvm(Path.of(System.getProperty("java.home")), List.of());

    /** Parses a value of {@code --against} such as {@code jvm:/opt/jdk-25 -XX:+UseG1GC}. Both parts are optional. */
    static ServerJvm parse(String text) {
        List<String> parts = List.of((" " + text.substring(PREFIX.length()).strip()).split("\\s+(?=-)", -1));
        Path home = parts.get(0).isBlank() ? OWN.home : Path.of(parts.get(0).strip());
        if (!Files.isExecutable(home.resolve("bin/java"))) {
            throw new IllegalArgumentException(
                    "--against jvm: must be followed by a Java home or JVM options, not '" + home + "'");
        }
        return new ServerJvm(home.toAbsolutePath(), parts.subList(1, parts.size()));
    }
}
