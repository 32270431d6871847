package io.fluxkeeper.client.cli;

/** A context or the contexts file is invalid. The message gives the location and the problem. */
final class ContextException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ContextException(String message) {
        super(message);
    }
}
