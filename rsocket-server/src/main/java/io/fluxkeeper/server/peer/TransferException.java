package io.fluxkeeper.server.peer;

/** A transfer cannot continue. The message ends up in the other peer's log. */
final class TransferException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TransferException(String message) {
        super(message, null, false, false);
    }
}
