package io.fluxkeeper.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import org.jspecify.annotations.Nullable;

/** The service rejected the call. It was not applied, and will be rejected again until the tree changes. */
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

    /** The affected znode; null if there is none or it is outside the client's root. */
    public @Nullable String path() {
        return refused.path();
    }

    /** The zxid of the rejected transaction or, for a read, the last applied zxid. */
    public Zxid zxid() {
        return refused.zxid();
    }

    /** The zero-based index of the rejected operation in a multi; otherwise null. */
    public @Nullable Integer failedOperation() {
        return refused.failedOperation();
    }

    /** The service's error with all its fields. */
    public final ServerReply.Refused refused() {
        return refused;
    }
}
