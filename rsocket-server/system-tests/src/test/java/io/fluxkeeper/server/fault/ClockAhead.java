package io.fluxkeeper.server.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The packaged server on a machine whose clock is ten years ahead. */
final class ClockAhead {
    static final Duration AHEAD = Duration.ofDays(3653);

    private static final String READ = "System.currentTimeMillis()";
    private static final String READER = "System::currentTimeMillis";

    private ClockAhead() {}

    /**
     * Returns the arguments that follow {@code java} and its options.
     *
     * @param directory the output directory for compiled classes
     */
    static List<String> program(Path directory) throws IOException {
        PatchedServer program = new PatchedServer(directory);
        int readers = 0;
        for (Path root : PatchedServer.SOURCE_ROOTS) {
            for (Path file : sources(root)) {
                String source = Files.readString(file);
                if (source.contains(READ) || source.contains(READER)) {
                    program.put(root, file, ahead(source));
                    readers++;
                }
            }
        }
        if (readers == 0) {
            throw new AssertionError("no source reads the clock by " + READ);
        }
        program.compile();
        return program.command();
    }

    private static String ahead(String source) {
        String later = "(" + READ + " + " + AHEAD.toMillis() + "L)";
        return source.replace(READ, later).replace(READER, "() -> " + later);
    }

    private static List<Path> sources(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }
}
