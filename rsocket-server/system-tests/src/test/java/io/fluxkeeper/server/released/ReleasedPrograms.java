package io.fluxkeeper.server.released;

import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Objects;

/** The records that {@code write-programs} has made of the last release. */
public final class ReleasedPrograms {
    private static final String COMMIT = "c047637f";

    private ReleasedPrograms() {}

    public static Path file(String name) {
        try {
            return Path.of(
                    Objects.requireNonNull(ReleasedPrograms.class.getResource("/released/" + COMMIT + "/" + name), name)
                            .toURI());
        } catch (URISyntaxException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
