package io.fluxkeeper.server.config;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a data directory that an older release created under an unintended name. Those releases let YAML convert values
 * to numbers and booleans, so {@code data: 1.10} meant the directory {@code 1.1}, and they did not expand
 * {@code $HOME/fk}. Ignoring such a directory would start the peer with no data.
 */
final class LegacyDataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(LegacyDataDirectory.class);

    private LegacyDataDirectory() {}

    static boolean exists(String directory) {
        try {
            return Files.isDirectory(Path.of(directory));
        } catch (InvalidPathException noPath) {
            return false;
        }
    }

    /**
     * Returns the legacy directory if it exists and {@code configured} does not. Otherwise returns {@code configured}.
     *
     * @param legacyName the directory name as older releases read it
     */
    static Path orElse(Path configured, String legacyName) {
        if (Files.exists(configured)
                || !exists(legacyName)
                || Path.of(legacyName).equals(configured)) {
            return configured;
        }
        LOG.warn(
                "using the data directory {}, because earlier versions read the configured path that way."
                        + " To switch to the configured path, stop the peer and rename that directory to {}",
                Path.of(legacyName).toAbsolutePath(),
                configured.toAbsolutePath());
        return Path.of(legacyName);
    }
}
