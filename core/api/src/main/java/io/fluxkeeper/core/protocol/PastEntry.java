package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What is known about one path at a {@link PointInTime}, in the result of {@code subtree.past}.
 *
 * @param then the znode at that time; null if it did not exist, or if the status is not {@code KNOWN}
 * @param now the current znode, without its data; null if it does not exist, or if changes were not requested
 * @param sameData whether {@code then} and {@code now} both exist and have equal data
 * @param admin whether the client has had the ADMIN permission at this path ever since that time
 * @param lastAcl the ACL that the znode in {@code then} had when it was deleted, or that of an ancestor that has closed it since;
 *     null if the znode was open to all by then,
 *     or still exists
 * @param since null unless changes were requested and {@code then} is present
 */
public record PastEntry(
        ZnodePath path,
        Status status,
        @Nullable PastZnode then,
        @Nullable PastZnode now,
        boolean sameData,
        boolean admin,
        @Nullable List<Acl> lastAcl,
        @Nullable Since since) {
    /**
     * What has happened to the znode in {@code then}.
     *
     * @param version the lowest data version with which it can come back, if no version is to go back or to name two values
     * @param aversion the highest ACL version that the path has had
     * @param deleted the transaction that deleted it; null if it still exists
     * @param increased whether its data is a number, and the current data is a higher one
     * @param expired whether it was deleted because its TTL had run out
     * @param acl the permissions that all replaced and deleted znodes at this path have granted; null unless it differs from that of {@code then}
     */
    public record Since(
            int version,
            int aversion,
            @Nullable Zxid deleted,
            boolean increased,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean expired,
            @Nullable List<Acl> acl) {
        public Since(int version, int aversion, @Nullable Zxid deleted, boolean increased) {
            this(version, aversion, deleted, increased, false, null);
        }
    }

    public PastEntry(
            ZnodePath path,
            Status status,
            @Nullable PastZnode then,
            @Nullable PastZnode now,
            boolean sameData,
            boolean admin,
            @Nullable List<Acl> lastAcl) {
        this(path, status, then, now, sameData, admin, lastAcl, null);
    }

    /** Whether the entry describes its znode. */
    public enum Status {
        KNOWN,
        /** The client may not read this path now, or was not allowed to at some time since. Its descendants are omitted. */
        DENIED,
        /** The znode existed, but that version is not kept: it was one of very many brief ones, or its data is damaged. */
        NOT_KEPT
    }

    /** Returns an entry that has only a path. */
    public static PastEntry unknown(ZnodePath path, Status status) {
        return new PastEntry(path, status, null, null, false, false, null);
    }

    /** Whether the znode's existence, data, ACL or kind is different now. Requires that changes were requested. */
    public boolean differs() {
        return then == null
                || now == null
                || !sameData
                || !then.hasKindOf(now)
                || !Objects.equals(then.acl(), now.acl());
    }

    /** Returns a copy with another path, and another znode as {@code then}. */
    public PastEntry with(ZnodePath otherPath, @Nullable PastZnode otherThen) {
        return new PastEntry(otherPath, status, otherThen, now, sameData, admin, lastAcl, since);
    }

    /** Returns the error for a caller that needs this znode's past; null if the status is {@code KNOWN}. */
    public ServerReply.@Nullable Refused failure(Zxid applied) {
        return switch (status) {
            case KNOWN -> null;
            case DENIED ->
                ServerReply.Refused.at(
                        applied,
                        ErrorCode.NO_AUTH,
                        path.value(),
                        "permission denied: the ACL of " + path
                                + " does not grant READ, or did not at some time since then");
            case NOT_KEPT ->
                ServerReply.Refused.at(
                        applied,
                        ErrorCode.PAST_INCOMPLETE,
                        path.value(),
                        "the value that " + path + " had then is not kept. Choose a restore point,"
                                + " such as a full minute or quarter hour, or a path without this znode");
        };
    }
}
