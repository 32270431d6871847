package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.value.ValueName;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the change log.
 *
 * @param zxid the transaction
 * @param ordinal its place in the transaction, from 0
 * @param last whether it is the last of its transaction
 * @param path the znode it happened to
 * @param stat the znode after it; null when it was deleted
 * @param data the data after it; null when deleted or null, and when they have a name and were written earlier
 * @param acl of the znode, as it was at the change (before it, for a delete); null for open to all
 * @param otherAcl of its parent at the change; of a changed ACL, the one before. Null for open to all
 * @param valueName of the data, if they stay in the journal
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
        @Nullable ValueName valueName) {
    public Change with(boolean isLast, byte @Nullable [] itsData) {
        return new Change(zxid, ordinal, isLast, type, path, stat, itsData, acl, otherAcl, valueName);
    }
}
