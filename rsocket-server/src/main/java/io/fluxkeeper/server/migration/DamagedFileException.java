package io.fluxkeeper.server.migration;

import java.io.IOException;

/** A ZooKeeper snapshot or log is corrupt. The message is a clause for use inside another message. */
final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedFileException(String message) {
        super(message);
    }
}
