package io.fluxkeeper.core.past;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.undo.UndoRecords;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.PackedAcl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the records after a {@link Cut} say about one path. They may arrive in any order. */
final class PathVersions {
    private static final int BYTES = 400;

    /** The first record of the oldest wanted znode, which is the one that existed at the cut if any did; null if there is none. */
    @Nullable Znode first;

    /** The last record of that znode. */
    @Nullable Znode last;

    /** Whether the ACL of every record lets the client read. */
    boolean readable = true;

    /** Whether the ACL of every record gives the client the ADMIN permission. */
    boolean admin = true;

    /** The permissions that the ACL of every record grants; null if all are open. */
    @Nullable List<Acl> commonAcl;

    long lastZxid;

    /** Whether the last record says that it is a delete. Those of semantics version 7 never do. */
    boolean lastIsDelete;

    /** Whether the znode's TTL had run out by the time of its last record, and no session caused that record. */
    boolean lastIsExpiry;

    int highestAversion = -1;

    /** The highest counter of sequential children that any znode at this path has reached. */
    int highestCreates;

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
        List<Acl> acl = znode.acl();
        if (acl != null) {
            commonAcl = commonAcl == null ? acl : Acls.common(commonAcl, acl);
        }
        if (znode.creates() != 0) {
            acls = acls == null ? new FormerAcls() : acls;
            acls.add(znode.acl(), record.replaced().zxid());
        }
        highestAversion = Math.max(highestAversion, znode.aversion());
        highestCreates = Math.max(highestCreates, znode.creates());
        if (znode.version() > highestVersion
                || znode.version() == highestVersion && znode.mzxid().isAfter(highestMzxid)) {
            highestVersion = znode.version();
            highestMzxid = znode.mzxid();
        }
        if (!wanted || last != null && znode.czxid().isAfter(last.czxid())) {
            return;
        }
        if (!znode.isSameZnodeAs(last)) {
            lastZxid = 0; // the records so far were of a successor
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
            Long ttl = znode.ttlMillis();
            lastIsExpiry = ttl != null
                    && znode.mtime() + ttl <= record.replaced().timeMillis()
                    && record.writer() == UndoRecords.UNKNOWN_WRITER;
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
        return BYTES
                + PackedAcl.encodedBytes(commonAcl)
                + (acls == null ? 0 : acls.bytes())
                + bytesOf(first)
                + (lastZxid == firstZxid ? 0 : bytesOf(last));
    }

    private static long bytesOf(@Nullable Znode znode) {
        return znode == null ? 0 : (long) znode.heldBytes() + PackedAcl.encodedBytes(znode.acl());
    }
}
