package io.fluxkeeper.core.past;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.undo.UndoRecords;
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

    long lastZxid;

    /** Whether the last record says that it is a delete. Those of semantics version 7 never do. */
    boolean lastIsDelete;

    int highestAversion = -1;

    /** Whether the ACL of any record lets the client read. */
    boolean everReadable;

    /** Null unless a record shows that the path has had children. */
    @Nullable FormerAcls acls;

    private long firstZxid = Long.MAX_VALUE;
    private int highestVersion = -1;
    private Zxid highestMzxid = Zxid.ZERO;

    /** @param wanted whether the record is of the znode that the client asks for, as opposed to another one at its path */
    void add(Znode znode, UndoRecords record, boolean wanted, PastReader reader) {
        readable &= reader.may(Acl.READ, znode);
        admin &= reader.may(Acl.ADMIN, znode);
        everReadable |= reader.may(Acl.READ, znode);
        if (znode.creates() != 0) {
            acls = acls == null ? new FormerAcls() : acls;
            acls.add(znode.acl(), record.replaced().zxid());
        }
        highestAversion = Math.max(highestAversion, znode.aversion());
        if (znode.version() > highestVersion
                || znode.version() == highestVersion && znode.mzxid().isAfter(highestMzxid)) {
            highestVersion = znode.version();
            highestMzxid = znode.mzxid();
        }
        if (!wanted) {
            return;
        }
        long replacedBy = record.replaced().zxid();
        if (replacedBy < firstZxid) {
            first = znode;
            firstZxid = replacedBy;
        }
        if (replacedBy > lastZxid) {
            last = znode;
            lastZxid = replacedBy;
            lastIsDelete = record.isDelete();
        }
    }

    /** A value keeps its version only if no other value has had that version or a higher one. */
    int versionFor(Znode restored, @Nullable Znode now) {
        boolean same = restored.mzxid().equals(highestMzxid)
                || now != null && now.mzxid().equals(highestMzxid)
                || highestVersion == Integer.MAX_VALUE;
        return Math.max(restored.version(), same ? highestVersion : highestVersion + 1);
    }

    /** The approximate heap size. */
    long bytes() {
        return BYTES + (acls == null ? 0 : acls.bytes()) + bytesOf(first) + (lastZxid == firstZxid ? 0 : bytesOf(last));
    }

    private static long bytesOf(@Nullable Znode znode) {
        return znode == null ? 0 : (long) znode.heldBytes() + PackedAcl.encodedBytes(znode.acl());
    }
}
