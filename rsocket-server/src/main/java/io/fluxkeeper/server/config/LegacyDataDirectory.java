package io.fluxkeeper.server.config;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a data directory that an older release created under an unintended name. Those releases used YAML's typing, so
 * {@code data: 1.10} meant the directory {@code 1.1}, and they did not expand {@code $HOME/fk}. Ignoring such a
 * directory would start the peer with no data.
 */
final class LegacyDataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(LegacyDataDirectory.class);

    private LegacyDataDirectory() {}

    static boolean isIn(String directory) {
        try {
            return Files.isDirectory(Path.of(directory));
        } catch (InvalidPathException noPath) {
            return false;
        }
    }

    /**
     * Returns the configured directory {@code said}, unless it is missing and the legacy directory exists.
     *
     * @param earlier the directory name as older releases read it
     */
    static Path orElse(Path said, String earlier) {
        if (Files.exists(said) || !isIn(earlier) || Path.of(earlier).equals(said)) {
            return said;
        }
        LOG.warn(
                "using the data directory {}, as earlier versions did with this configuration; to use {} instead,"
                        + " stop the peer and rename the directory",
                Path.of(earlier).toAbsolutePath(),
                said.toAbsolutePath());
        return Path.of(earlier);
    }
}
