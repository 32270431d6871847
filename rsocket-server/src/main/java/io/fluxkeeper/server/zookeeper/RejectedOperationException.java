package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.ErrorCode;

/**
 * Thrown when decoding shows that a request is invalid. The request is then not written to the replicated log, but its
 * error response is still sent after the responses to earlier requests.
 */
final class RejectedOperationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final ErrorCode code;

    RejectedOperationException(ErrorCode code) {
        super(code.name(), null, false, false);
        this.code = code;
    }
}
