package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.write.WriteChecks.WriteRejection;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.EffectiveIdentities;
import io.fluxkeeper.core.tree.TreePlan;
import io.fluxkeeper.core.tree.WriteAuthorizer;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Protects closed znodes from deletion while execution does not yet, because the semantics version has not been raised. The check sees
 * only this peer's tree, so it misses a znode that a pending write closes.
 */
final class ProtectedChildren {
    private ProtectedChildren() {}

    /** Returns why the write is rejected; null if it deletes no znode that is closed to the writer, or if execution will check that. */
    static @Nullable WriteRejection check(
            RequestedWrite write, StateMachine state, SessionId session, List<Identity> writer) {
        ZnodeTree tree = state.tree();
        if (state.protectsChildren() || !state.enforcesAcls() || !tree.hasAcls()) {
            return null;
        }
        for (List<Operation> branch : List.of(write.then(), write.otherwise())) {
            TreePlan dryRun = tree.plan(state.applied(), 0, session, 0)
                    .protectingChildrenFrom(new WriteAuthorizer(EffectiveIdentities.of(writer, tree), true, true));
            for (Operation operation : branch) {
                boolean deletes = operation instanceof Operation.Delete || operation instanceof Operation.DeleteSubtree;
                // Any other rejection is left to execution, since an earlier write may remove its cause.
                Refused refused = deletes ? dryRun.execute(List.of(operation), false) : null;
                if (refused != null && refused.code() == ErrorCode.NO_AUTH) {
                    return new WriteRejection(refused.code(), operation.target(), refused.message());
                }
            }
        }
        return null;
    }
}
