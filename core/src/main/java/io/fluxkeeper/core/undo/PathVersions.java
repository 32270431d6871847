package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.PackedAcl;
import org.jspecify.annotations.Nullable;

/** What the records after a {@link Cut} say about one path. They may arrive in any order. */
final class PathVersions {
    private static final int BYTES = 400;

    /** The first record of the znode that existed at the cut; null if it has none. */
    @Nullable Znode first;

    /** The last record of that znode. */
    @Nullable Znode last;

    /** Whether the ACL of every record lets the client read. */
    boolean readable = true;

    /** Whether the ACL of every record gives the client the ADMIN permission. */
    boolean admin = true;

    private long firstZxid = Long.MAX_VALUE;
    private long lastZxid;

    void add(Znode znode, long replacedBy, Cut cut, PastReader reader) {
        readable &= reader.may(Acl.READ, znode);
        admin &= reader.may(Acl.ADMIN, znode);
        if (cut.isBeforeCreationOf(znode)) {
            return;
        }
        if (replacedBy < firstZxid) {
            first = znode;
            firstZxid = replacedBy;
        }
        if (replacedBy > lastZxid) {
            last = znode;
            lastZxid = replacedBy;
        }
    }

    /** The approximate heap size. */
    long bytes() {
        return BYTES + bytesOf(first) + (lastZxid == firstZxid ? 0 : bytesOf(last));
    }

    private static long bytesOf(@Nullable Znode znode) {
        return znode == null ? 0 : (long) znode.heldBytes() + PackedAcl.encodedBytes(znode.acl());
    }
}
