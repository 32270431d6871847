package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.replica.Replica;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the replica's security warning once: at start, or when access control comes into use. */
final class SecurityWarning {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityWarning.class);

    /**
     * Whether the warning has been logged. The flag is never reset, because a client could then flood the log by
     * repeatedly setting and removing an ACL.
     */
    private boolean logged;

    void check(Replica replica) {
        String warning = logged ? null : replica.securityWarning();
        if (warning != null) {
            logged = true;
            LOG.warn("{}", warning);
        }
    }
}
