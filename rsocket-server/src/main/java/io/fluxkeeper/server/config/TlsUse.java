package io.fluxkeeper.server.config;

import java.util.Locale;

/** Whether a port's connections are encrypted. */
public enum TlsUse {
    /** Plaintext only. */
    OFF,
    /** Both plaintext and TLS are accepted, for use during a migration. */
    BOTH,
    /** TLS only. */
    REQUIRED;

    static TlsUse of(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT));
    }
}
