package io.fluxkeeper.client.options;

/** A connection profile (context) or the contexts file is invalid. The message gives the location and the problem. */
public final class ContextException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ContextException(String message) {
        super(message);
    }
}
