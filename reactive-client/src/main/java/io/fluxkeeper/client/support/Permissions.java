package io.fluxkeeper.client.support;

import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.protocol.ErrorCode;

/** Recognizes the errors that a missing permission causes. */
public final class Permissions {
    private Permissions() {}

    /**
     * Whether the client lacks a permission. Rejected credentials have the same code, but no zxid, because a peer
     * rejects them without consulting the tree.
     */
    public static boolean isDenied(Throwable failure) {
        return failure instanceof RefusedException refused
                && refused.code() == ErrorCode.NO_AUTH
                && refused.zxid().value() != 0;
    }
}
