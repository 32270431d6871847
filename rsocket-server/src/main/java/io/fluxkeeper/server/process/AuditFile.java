package io.fluxkeeper.server.process;

import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.server.config.AuditTarget;
import io.fluxkeeper.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;

/** Passes the audit log settings to the bundled Logback configuration, through system properties. */
public final class AuditFile {
    /** The property that selects which file the Logback configuration includes for the audit log. */
    private static final String AUDIT = "fluxkeeper.audit";

    private static final String FILE = "fluxkeeper.audit.file";

    private AuditFile() {}

    /**
     * Sets the system properties for the audit log. They take effect when {@link ProcessLogging#reload} opens the audit
     * file.
     *
     * @param data the peer's data directory
     */
    public static void configure(AuditTarget target, Path data) {
        if (!target.on()) {
            return;
        }
        requireValidName(target, data);
        System.setProperty(AUDIT, "on");
        System.setProperty(FILE, target.in(data).toString());
        try {
            DiskFiles _ = new DiskFiles(data); // create the directory now; Logback would make it world-readable
        } catch (IOException ignored) {
            // The error is not reported here, because starting the peer will fail with the same error.
            System.clearProperty(AUDIT);
        }
    }

    /** @throws ConfigException if Logback would read the file's name as a pattern */
    public static void requireValidName(AuditTarget target, Path data) {
        if (target.in(data).toString().contains("%")) {
            throw new ConfigException("audit: the path " + data + " must not contain %; choose another file");
        }
    }
}
