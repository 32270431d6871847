package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.write.WriteChecks.WriteRejection;
import io.fluxkeeper.core.znode.Account;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Users;
import org.jspecify.annotations.Nullable;

/** Validates a write below {@code /zookeeper/users}. */
final class UserChecks {
    private UserChecks() {}

    /** Returns why the operation is rejected; null if it is valid. */
    static @Nullable WriteRejection check(Operation operation) {
        String violation = validate(operation);
        return violation == null ? null : new WriteRejection(ErrorCode.BAD_ARGUMENTS, operation.target(), violation);
    }

    private static @Nullable String validate(Operation operation) {
        if (operation instanceof Operation.SetAcl) {
            return "the ACL of a user znode cannot be changed; only operators can read or write users";
        } else if (operation instanceof Operation.SetData set) {
            return validate(set.target(), set.data());
        } else if (operation instanceof Operation.Create create) {
            return create.mode() != CreateMode.PERSISTENT || create.ttl() != null
                    ? "a user account must be a persistent znode without a TTL"
                    : validate(create.target(), create.data());
        }
        return null;
    }

    private static @Nullable String validate(String path, byte @Nullable [] data) {
        String name = Users.nameAt(path);
        String violation = name == null ? null : Users.validateName(name);
        if (name == null || violation != null) {
            return violation;
        }
        try {
            Account.of(data);
            return null;
        } catch (IllegalArgumentException invalidAccount) {
            return String.valueOf(invalidAccount.getMessage());
        }
    }
}
