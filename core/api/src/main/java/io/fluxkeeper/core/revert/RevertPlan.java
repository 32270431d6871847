package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import java.util.List;

/**
 * The writes that revert a subtree.
 *
 * @param steps what happens at each path, in path order
 * @param transactions to be applied in order, stopping at the first that fails. Empty if there is nothing to write
 * @param code identifies the plan: a later plan has the same code only if it would make the same changes to the same versions
 */
public record RevertPlan(List<RevertStep> steps, List<Transaction> transactions, String code) {
    /**
     * Operations that apply only if nobody has written to their znodes since the plan was made.
     *
     * @param conditions empty if the operations only create znodes, which fails by itself if one exists
     */
    public record Transaction(List<Condition> conditions, List<Operation> operations) {}

    /** Whether an operation's failure means that the tree has changed since the plan was made. */
    public static boolean isConflict(ErrorCode code) {
        return code == ErrorCode.NODE_EXISTS
                || code == ErrorCode.NO_NODE
                || code == ErrorCode.NOT_EMPTY
                || code == ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
    }
}
