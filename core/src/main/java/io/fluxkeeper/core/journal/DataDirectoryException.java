package io.fluxkeeper.core.journal;

import java.io.IOException;

/** The peer must not start on this data directory. The one-line message says what is wrong and what to do. */
public final class DataDirectoryException extends IOException {
    private static final long serialVersionUID = 1L;

    public DataDirectoryException(String message) {
        super(message);
    }
}
