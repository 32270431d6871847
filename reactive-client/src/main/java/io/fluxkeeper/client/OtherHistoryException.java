package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ServerReply;

/**
 * The watch's position is not part of this service's history, because the service was reinitialised or restored from a
 * backup. Read the current state and watch from there; an observation does this automatically. {@link #zxid()} is the
 * service's current zxid.
 */
public final class OtherHistoryException extends RefusedException {
    private static final long serialVersionUID = 1L;

    public OtherHistoryException(ServerReply.Refused refused) {
        super(refused);
    }
}
