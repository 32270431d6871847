package io.fluxkeeper.server.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.rsocket.exceptions.CustomRSocketException;

/** A rejection that RSocket turns into an ERROR frame. It is never logged, so it has no stack trace. */
final class RequestRejectedException extends CustomRSocketException {
    private static final long serialVersionUID = 1L;

    private RequestRejectedException(ServerReply.Refused refused) {
        super(refused.code().wireCode(), ApiCodec.writeError(refused));
    }

    static RequestRejectedException of(ServerReply.Refused refused) {
        return new RequestRejectedException(refused);
    }

    /**
     * Creates an error for a request that never reached the replica. Its zxid is 0, because the applied zxid is unknown
     * here.
     */
    static ServerReply.Refused reply(ErrorCode code, String message) {
        return ServerReply.Refused.of(Zxid.ZERO, code, message);
    }

    static ServerReply.Refused mailboxFull() {
        return reply(ErrorCode.TOO_BUSY, "the request queue of this peer is full; try again later");
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // this override touches no state, so it needs no lock
    public Throwable fillInStackTrace() {
        return this;
    }
}
