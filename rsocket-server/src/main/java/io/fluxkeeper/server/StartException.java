package io.fluxkeeper.server;

/**
 * Thrown when the peer cannot run. The problem is detected at startup, or on first contact with other peers. The
 * message is one line for the operator.
 */
public final class StartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StartException(String message) {
        super(message);
    }

    public StartException(String message, Throwable cause) {
        super(message, cause);
    }
}
