package io.fluxkeeper.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import org.jspecify.annotations.Nullable;

/** The service refused the call: it was not applied, and will be refused again until the tree changes. */
public sealed class RefusedException extends FluxkeeperException
        permits NoNodeException,
                NodeExistsException,
                BadVersionException,
                NotEmptyException,
                ListingEndedException,
                OtherHistoryException,
                ValueChangedException {
    private static final long serialVersionUID = 1L;

    private final transient ServerReply.Refused refused;

    public RefusedException(ServerReply.Refused refused) {
        super(refused.code() + ": " + refused.message(), null);
        this.refused = refused;
    }

    public ErrorCode code() {
        return refused.code();
    }

    /** The znode concerned, if any; null for one outside the client's root. */
    public @Nullable String path() {
        return refused.path();
    }

    /** The transaction that was refused, or for a read the last one applied. */
    public Zxid zxid() {
        return refused.zxid();
    }

    /** The index of the refused operation of a multi, from 0; otherwise null. */
    public @Nullable Integer failedOperation() {
        return refused.failedOperation();
    }

    final ServerReply.Refused refused() {
        return refused;
    }
}
