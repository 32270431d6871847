package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.znode.Acl;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Evaluates the conditions of a transaction against the tree as it is before that transaction. */
public final class ConditionEvaluator {
    private static final Condition.Handler<ZnodeTree, Boolean> EVALUATOR = new Condition.Handler<>() {
        @Override
        public Boolean onExists(ZnodeTree tree, Condition.Exists condition) {
            return of(tree, condition) != null;
        }

        @Override
        public Boolean onAbsent(ZnodeTree tree, Condition.Absent condition) {
            return of(tree, condition) == null;
        }

        @Override
        public Boolean onVersion(ZnodeTree tree, Condition.Version condition) {
            Znode znode = of(tree, condition);
            return znode != null && znode.version() == condition.version();
        }

        @Override
        public Boolean onCzxid(ZnodeTree tree, Condition.Czxid condition) {
            Znode znode = of(tree, condition);
            return znode != null && znode.stat().czxid().equals(condition.czxid());
        }

        @Override
        public Boolean onData(ZnodeTree tree, Condition.Data condition) {
            Znode znode = of(tree, condition);
            return znode != null && znode.blobRef() == null && Arrays.equals(znode.data(), condition.data());
        }

        @Override
        public Boolean onUnchanged(ZnodeTree tree, Condition.Unchanged condition) {
            Znode znode = of(tree, condition);
            return znode != null
                    && znode.mzxid == condition.mzxid().value()
                    && znode.aversion() == condition.aversion();
        }

        private @Nullable Znode of(ZnodeTree tree, Condition condition) {
            return tree.get(condition.path().value());
        }
    };

    private final ZnodeTree tree;
    private final List<Condition> conditions;

    public ConditionEvaluator(ZnodeTree tree, List<Condition> conditions) {
        this.tree = tree;
        this.conditions = conditions;
    }

    /**
     * Checks that the writer may read every znode that the conditions refer to, even if an earlier condition is false.
     *
     * @return the rejection, or null if all reads are allowed
     */
    public @Nullable Refused checkReadAccess(WriteAuthorizer access, Zxid zxid) {
        for (Condition condition : conditions) {
            String path = condition.path().value();
            Znode znode = tree.get(path);
            String why = znode == null ? null : access.checkPermission(Acl.READ, path, znode.acl());
            if (why != null) {
                return Refused.at(zxid, ErrorCode.NO_AUTH, path, why);
            }
        }
        return null;
    }

    /** Whether all conditions are true. */
    public boolean allTrue() {
        for (Condition condition : conditions) {
            if (!condition.handledBy(EVALUATOR, tree)) {
                return false;
            }
        }
        return true;
    }
}
