package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.protocol.ServerReply;

/** A revert cannot be planned. Nothing has been changed. */
public final class RevertException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient ServerReply.Refused refused;

    RevertException(ServerReply.Refused refused) {
        super(refused.message(), null, false, false);
        this.refused = refused;
    }

    public ServerReply.Refused refused() {
        return refused;
    }
}
