package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A znode as ZooKeeper stores it. Mutable, for log replay. */
final class ZooKeeperZnode {
    /** The special ephemeralOwner value that marks a container. */
    private static final long CONTAINER = Long.MIN_VALUE;

    private static final int TTL_BYTE = 0xff;
    private static final int TTL_BITS = 40;

    byte @Nullable [] data;

    /**
     * The znode's ACL. Null for the open ACL. Empty if the snapshot refers to an ACL that is missing from its ACL
     * table; replaying the log may fill it in.
     */
    @Nullable List<Acl> acl;

    long czxid;
    long mzxid;
    long pzxid;
    long ctime;
    long mtime;
    int version;

    /** The total number of children ever created under this znode. */
    int creates;

    int aversion;

    /** ZooKeeper's ephemeralOwner; 0 for a plain persistent znode. */
    long owner;

    static ZooKeeperZnode created(
            byte @Nullable [] data, @Nullable List<Acl> acl, long zxid, long timeMillis, long owner) {
        ZooKeeperZnode znode = new ZooKeeperZnode();
        znode.data = data;
        znode.acl = acl;
        znode.czxid = zxid;
        znode.mzxid = zxid;
        znode.pzxid = zxid;
        znode.ctime = timeMillis;
        znode.mtime = timeMillis;
        znode.owner = owner;
        return znode;
    }

    /** Converts a znode that is not ephemeral. */
    static ZooKeeperZnode exported(Znode from, byte @Nullable [] data, @Nullable List<Acl> acl) {
        Stat stat = from.stat();
        Long ttl = from.ttlMillis();
        long owner = from.isContainer() ? CONTAINER : ttl == null ? 0 : ownerOfTtl(ttl);
        ZooKeeperZnode znode = created(data, acl, stat.czxid().value(), stat.ctime(), owner);
        znode.mzxid = stat.mzxid().value();
        znode.pzxid = stat.pzxid().value();
        znode.mtime = stat.mtime();
        znode.version = stat.version();
        znode.creates = from.creates();
        znode.aversion = stat.aversion();
        return znode;
    }

    static long ownerOfTtl(long ttlMillis) {
        return (long) TTL_BYTE << Long.SIZE - Byte.SIZE | ttlMillis;
    }

    static long ownerOfContainer() {
        return CONTAINER;
    }

    boolean isContainer() {
        return owner == CONTAINER;
    }

    /**
     * Returns the TTL in milliseconds, or null if this is not a TTL znode. ZooKeeper encodes a TTL in the owner field,
     * after the bytes 0xff, 0 and 0. The session ids of server 255 can look the same, so only the sessions tell them apart.
     */
    @Nullable Long ttl(Set<Long> sessions) {
        return owner >>> TTL_BITS == ownerOfTtl(0) >>> TTL_BITS && !sessions.contains(owner)
                ? owner & (1L << TTL_BITS) - 1
                : null;
    }

    /** Whether the owner field holds a session or a TTL. */
    boolean hasOwner() {
        return owner != 0 && !isContainer();
    }

    boolean isEphemeral(Set<Long> sessions) {
        return hasOwner() && ttl(sessions) == null;
    }
}
