package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.znode.Acl;
import org.jspecify.annotations.Nullable;

/** Provides the data and stat that an operation replaces or deletes, for the operation's result. */
final class PreviousValue {
    private PreviousValue() {}

    /** Returns the znode's data and stat if the operation requested the previous value; otherwise null. */
    static @Nullable Previous of(Operation operation, Znode znode) {
        return operation.returnsPrevious() ? new Previous(znode.data(), znode.stat()) : null;
    }

    /**
     * Checks that the znode's previous value can be returned, if the operation asks for it. The operation is rejected
     * if the value is too large or the writer may not read it. Without this check, the operation would destroy the
     * value without the client ever receiving it.
     *
     * @param znode null if the znode does not exist
     * @return the rejection, or null if the operation may proceed
     */
    static @Nullable Refused check(Operation operation, @Nullable Znode znode, WriteAuthorizer access, Zxid zxid) {
        if (!operation.returnsPrevious() || znode == null) {
            return null;
        }
        String path = operation.target();
        String why = access.checkPermission(Acl.READ, path, znode.acl());
        if (why != null) {
            return Refused.at(zxid, ErrorCode.NO_AUTH, path, why);
        }
        // The message is stored in the replicated reply table, so changing it requires a new semantics version.
        return znode.dataLength() <= Previous.BYTES_MAX
                ? null
                : Refused.at(
                        zxid,
                        ErrorCode.REPLY_TOO_LARGE,
                        path,
                        path + " has " + znode.dataLength() + " bytes, and a write returns at most "
                                + Previous.BYTES_MAX + ": read them first, and name their version");
    }
}
