package io.fluxkeeper.core.backup;

import java.io.IOException;

/** A file is not a backup or cannot be used. The message tells the operator why. */
public final class DamagedBackupException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedBackupException(String message) {
        super(message);
    }
}
