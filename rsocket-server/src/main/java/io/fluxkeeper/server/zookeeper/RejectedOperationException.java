package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.ErrorCode;

/** Rejects a request during decoding, without going through the log. The error is still sent in request order. */
final class RejectedOperationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final ErrorCode code;

    RejectedOperationException(ErrorCode code) {
        super(code.name(), null, false, false);
        this.code = code;
    }
}
