package io.fluxkeeper.server;

import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.server.config.AuditTarget;
import io.fluxkeeper.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;

/** Where the executable's own configuration of the log finds what to do with the audit log: in system properties. */
final class AuditFile {
    /** Names the file that the logging's own one includes. */
    private static final String AUDIT = "fluxkeeper.audit";

    private static final String FILE = "fluxkeeper.audit.file";

    private AuditFile() {}

    /** Takes effect with {@link ProcessLogging#reload}, which opens the file. @param data the peer's directory */
    static void announce(AuditTarget target, Path data) {
        if (!target.on()) {
            return;
        }
        if (target.in(data).toString().contains("%")) {
            throw new ConfigException("audit: the log takes % in " + data + " for a pattern; name another file");
        }
        System.setProperty(AUDIT, "on");
        System.setProperty(FILE, target.in(data).toString());
        try {
            DiskFiles unused = new DiskFiles(data); // else the log would make it, for everybody to read
        } catch (IOException cannot) {
            System.clearProperty(AUDIT); // the peer cannot start either, and says why
        }
    }
}
