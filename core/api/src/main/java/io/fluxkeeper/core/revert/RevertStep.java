package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * What a revert does at one path.
 *
 * @param data whether an update replaces the data
 * @param acl whether an update replaces the ACL
 * @param note why the result will differ from the past, or that the znode had expired; otherwise null
 */
public record RevertStep(
        ZnodePath path,
        Action action,
        boolean data,
        boolean acl,
        @Nullable String note) {
    /** The kind of write. */
    public enum Action {
        CREATE,
        /** Replaces the data or the ACL, or only raises the counter of sequential children. */
        UPDATE,
        DELETE,
        /** Deletes the znode and creates it again, because it or an ancestor was of another kind. */
        REPLACE,
        /** Writes nothing, although the znode is different now. */
        KEEP
    }
}
