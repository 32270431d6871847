package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the change log.
 *
 * @param zxid the transaction that made the change
 * @param ordinal the index of the change within its transaction, from 0
 * @param last whether this is the last change of its transaction
 * @param path the changed znode
 * @param stat the stat after the change; null for a delete
 * @param data the data after the change; null for a delete or if the znode's data is null. Also null if the data is a
 *     blob that this change did not write; {@code blobRef} then locates the data
 * @param acl the znode's ACL after the change (before it, for a delete); null means open to all
 * @param otherAcl for an ACL change, the znode's previous ACL; for any other change, the parent's ACL. Null means open
 *     to all
 * @param blobRef the blob reference, if the data is stored in the journal
 */
public record Change(
        Zxid zxid,
        int ordinal,
        boolean last,
        ChangeType type,
        ZnodePath path,
        @Nullable Stat stat,
        byte @Nullable [] data,
        @Nullable List<Acl> acl,
        @Nullable List<Acl> otherAcl,
        @Nullable BlobRef blobRef) {
    public Change with(boolean isLast, byte @Nullable [] newData) {
        return new Change(zxid, ordinal, isLast, type, path, stat, newData, acl, otherAcl, blobRef);
    }
}
