package io.fluxkeeper.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;

/** No peer caught up to the required freshness within its read timeout. */
public final class NotFreshEnoughException extends RetryableException {
    private static final long serialVersionUID = 1L;

    private final transient Zxid zxid;

    public NotFreshEnoughException(ServerReply.Refused refused) {
        super(refused.code(), refused.message(), null);
        this.zxid = refused.zxid();
    }

    /** The last zxid applied by the peer that the client tried last. */
    public Zxid zxid() {
        return zxid;
    }
}
