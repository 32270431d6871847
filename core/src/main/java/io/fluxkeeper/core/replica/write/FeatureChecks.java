package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationKind;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rejects operations that need a newer semantics version than the ensemble's: older peers could not apply them. */
final class FeatureChecks implements Operation.Handler<Integer, String> {
    private static final FeatureChecks INSTANCE = new FeatureChecks();

    private FeatureChecks() {}

    /** Returns an error message if the given semantics version does not support the operation; otherwise null. */
    static @Nullable String checkSupported(Operation operation, int version) {
        return operation.handledBy(INSTANCE, version);
    }

    /** Returns an error message if the given semantics version does not support the conditions; otherwise null. */
    static @Nullable String checkSupported(List<Condition> conditions, int version) {
        if (version < SemanticsVersion.UNDO && conditions.stream().anyMatch(Condition.Unchanged.class::isInstance)) {
            return check("the condition 'unchanged'", SemanticsVersion.UNDO, version);
        }
        return check("a conditional write", SemanticsVersion.CONDITIONS, version);
    }

    @Override
    public @Nullable String onCreate(Integer version, Operation.Create create) {
        if (create.ttl() != null && version < SemanticsVersion.TTL) {
            return check("a TTL", SemanticsVersion.TTL, version);
        }
        if (create.has(CreateOption.INHERIT_ACL) || create.has(CreateOption.CREATORS_ACL)) {
            return check("inheriting an ACL", SemanticsVersion.INHERITED_ACLS, version);
        }
        if (create.options() != null) {
            return check("using a create option", SemanticsVersion.CREATE_OPTIONS, version);
        }
        List<Acl> acl = create.acl();
        return acl != null && acl.stream().anyMatch(entry -> entry.permissions() == 0)
                ? check("an ACL entry without permissions", SemanticsVersion.ACCESS_CONTROL, version)
                : null;
    }

    @Override
    public @Nullable String onSetData(Integer version, Operation.SetData set) {
        return checkPrevious(set, version);
    }

    @Override
    public @Nullable String onDelete(Integer version, Operation.Delete delete) {
        return checkPrevious(delete, version);
    }

    @Override
    public @Nullable String onDeleteSubtree(Integer version, Operation.DeleteSubtree delete) {
        return check("deleting a subtree", OperationKind.DELETE_SUBTREE.since(), version);
    }

    @Override
    public @Nullable String onCheck(Integer version, Operation.Check check) {
        return null; // supported by every version
    }

    @Override
    public @Nullable String onSetAcl(Integer version, Operation.SetAcl set) {
        return check("changing an ACL", OperationKind.SET_ACL.since(), version);
    }

    @Override
    public @Nullable String onRecipe(Integer version, RecipeOperation recipe) {
        if (recipe instanceof RecipeOperation.Lock lock && lock.noWait()) {
            return check("the field 'noWait'", SemanticsVersion.TRY_LOCK, version);
        }
        int since = OperationKind.of(recipe).since();
        return version >= since ? null : check("the operation '" + recipe.name() + "'", since, version);
    }

    private static @Nullable String checkPrevious(Operation operation, int version) {
        return operation.returnsPrevious()
                ? check("returning the previous value", SemanticsVersion.PREVIOUS_VALUES, version)
                : null;
    }

    static @Nullable String check(String feature, int since, int version) {
        return version >= since
                ? null
                : feature + " requires semantics version " + since + ", but this ensemble is at version " + version;
    }
}
