package io.fluxkeeper.server.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Whether the audit log is enabled, and where it is written.
 *
 * @param file null for the default file in the data directory
 */
public record AuditTarget(boolean on, @Nullable Path file) {
    private static final String IN_DATA_DIRECTORY = "audit.log";

    static AuditTarget of(String text) {
        if (text.equalsIgnoreCase("off") || text.equalsIgnoreCase("on")) {
            return new AuditTarget(text.equalsIgnoreCase("on"), null);
        }
        Path file = ConfigValues.path(text);
        // Reject a file name without a directory, which is probably a mistyped "on" or "off". Also reject %, which
        // Logback would read as a pattern.
        if (file.getNameCount() < 2 || text.contains("%")) {
            throw new IllegalArgumentException();
        }
        return new AuditTarget(true, file);
    }

    /**
     * Returns the configured audit log file, or else the default file in the data directory.
     *
     * @param data the peer's data directory
     */
    public Path in(Path data) {
        return file == null ? data.resolve(IN_DATA_DIRECTORY) : file;
    }
}
