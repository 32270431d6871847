package io.fluxkeeper.core.store;

import java.io.IOException;

/**
 * The stored state is intact and matches its digest, but was written by a newer version that this server cannot read.
 * It must be neither repaired nor deleted.
 */
public final class UnsupportedStateVersionException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message names the version found and the versions supported. Callers put a subject such as "The state file
     *     NAME" in front, so the message must continue that sentence
     */
    public UnsupportedStateVersionException(String message) {
        super(message);
    }
}
