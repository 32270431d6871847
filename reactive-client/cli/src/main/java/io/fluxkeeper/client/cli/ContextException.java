package io.fluxkeeper.client.cli;

/** What is wrong with a context or the file that has them, and where. */
final class ContextException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ContextException(String message) {
        super(message);
    }
}
