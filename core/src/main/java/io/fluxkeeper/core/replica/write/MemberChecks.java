package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.write.WriteChecks.WriteRejection;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.MemberList;
import org.jspecify.annotations.Nullable;

/** Validates a write to the member list before it is logged, because peers act on a new list immediately. */
final class MemberChecks {
    private MemberChecks() {}

    /** Returns why a write to the member list is rejected; null if the write is valid or targets an unrelated znode. */
    static @Nullable WriteRejection check(Operation operation, AddressCheck addresses) {
        String path = operation.target();
        if (!path.startsWith(MemberList.PATH)) {
            return null; // the common case
        }
        if (path.length() > MemberList.PATH.length()) {
            return path.charAt(MemberList.PATH.length()) == '/'
                    ? new WriteRejection(ErrorCode.BAD_ARGUMENTS, path, MemberList.PATH + " cannot have children")
                    : null;
        }
        String violation = validate(operation, addresses);
        return violation == null ? null : new WriteRejection(ErrorCode.BAD_ARGUMENTS, path, violation);
    }

    private static @Nullable String validate(Operation operation, AddressCheck addresses) {
        byte[] data;
        if (operation instanceof Operation.SetData set) {
            data = set.data();
        } else if (operation instanceof Operation.Create create) {
            if (create.mode() != CreateMode.PERSISTENT || create.ttl() != null || create.acl() != null) {
                return "the member list must be a persistent znode without a TTL or an ACL";
            }
            data = create.data();
        } else if (operation instanceof Operation.Check) {
            return null;
        } else {
            return "the member list cannot be deleted, because peers would revert to their startup configuration";
        }
        try {
            return addresses.conflictWith(MemberList.of(data));
        } catch (IllegalArgumentException invalidList) {
            return String.valueOf(invalidList.getMessage());
        }
    }
}
