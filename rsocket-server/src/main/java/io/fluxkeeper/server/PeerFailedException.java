package io.fluxkeeper.server;

import io.fluxkeeper.link.file.FileErrors;
import io.fluxkeeper.server.loop.StateDivergedException;
import java.nio.file.FileSystemException;

/** A running peer stopped because an essential component failed. */
public final class PeerFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param part the component's name, as shown to operators */
    public PeerFailedException(String part, Throwable cause) {
        super(cause instanceof StateDivergedException ? reason(cause) : part + " failed: " + reason(cause), cause);
    }

    private static String reason(Throwable cause) {
        if (cause instanceof FileSystemException file) {
            return file.getFile() + ": " + FileErrors.reason(file);
        }
        String message = cause.getMessage();
        return message == null ? cause.toString() : message;
    }
}
