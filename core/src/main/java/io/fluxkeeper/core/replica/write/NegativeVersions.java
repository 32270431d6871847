package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.write.WriteChecks.WriteRejection;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.Znode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates expected versions below -1. Only a znode imported from ZooKeeper can have a negative version. For any other
 * znode, the native API rejects an expected version below -1 as a bad argument. The check runs before the write is
 * logged, so it cannot make peers diverge.
 */
final class NegativeVersions {
    private NegativeVersions() {}

    private static @Nullable WriteRejection check(List<Operation> operations, StateMachine state, Caller caller) {
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            WriteRejection why = check(
                    operation.target(), operation.version(), operation instanceof Operation.SetAcl, state, caller);
            if (why != null) {
                return why;
            }
        }
        return null;
    }

    static @Nullable WriteRejection check(RequestedWrite request, StateMachine state, Caller caller) {
        for (int i = 0; i < request.when().size(); i++) {
            WriteRejection why = request.when().get(i) instanceof Condition.Version expected
                    ? check(expected.path().value(), expected.version(), false, state, caller)
                    : null;
            if (why != null) {
                return why;
            }
        }
        WriteRejection why = check(request.then(), state, caller);
        return why == null ? check(request.otherwise(), state, caller) : why;
    }

    private static @Nullable WriteRejection check(
            String path, int expected, boolean ofAcl, StateMachine state, Caller caller) {
        if (expected >= Operation.ANY_VERSION) {
            return null;
        }
        String message = "the expected version must be -1 (any) or more, not " + expected;
        Znode znode = state.tree().get(path);
        boolean overflowed = znode != null
                && state.mayRead(znode, caller.identities())
                && (ofAcl ? znode.stat().aversion() : znode.stat().version()) < 0;
        return overflowed || caller.isZooKeeperClient()
                ? null
                : new WriteRejection(ErrorCode.BAD_ARGUMENTS, path, message);
    }
}
