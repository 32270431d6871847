package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.ErrorCode;

/** Rejects a request during decoding, without going through the log. The error is still sent in request order. */
final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final ErrorCode code;

    RefusedException(ErrorCode code) {
        super(code.name(), null, false, false);
        this.code = code;
    }
}
