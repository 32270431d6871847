package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rejects operations that need a newer semantics version than the ensemble's: older peers could not apply them. */
final class FeatureChecks {
    private FeatureChecks() {}

    /** Returns an error message if that semantics version does not support the operation; otherwise null. */
    static @Nullable String checkSupported(Operation operation, int version) {
        if (operation instanceof Operation.Create create && create.options() != null) {
            return checkSupported("options of create", SemanticsVersion.CREATE_OPTIONS, version);
        }
        List<Acl> acl = operation.newAcl();
        if (acl != null && acl.stream().anyMatch(line -> line.permissions() == 0)) {
            return checkSupported("ACL entries without a permission", SemanticsVersion.ACCESS_CONTROL, version);
        }
        if (operation.returnsPrevious()) {
            return checkSupported("previous values", SemanticsVersion.PREVIOUS_VALUES, version);
        }
        return operation instanceof Operation.DeleteSubtree
                ? checkSupported("deletions of subtrees", SemanticsVersion.SUBTREE_DELETION, version)
                : null;
    }

    /** The same check for {@code znode.when}. */
    static @Nullable String checkWhenSupported(int version) {
        return checkSupported("conditions", SemanticsVersion.CONDITIONS, version);
    }

    private static @Nullable String checkSupported(String what, int since, int version) {
        return version >= since
                ? null
                : "there are " + what + " from semantics version " + since + " on, and this ensemble has " + version;
    }
}
