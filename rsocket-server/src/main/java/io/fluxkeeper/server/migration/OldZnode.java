package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.znode.Acl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A znode as ZooKeeper has it, while its log is replayed. */
final class OldZnode {
    /** Its owner is no session, but says what kind of znode this is. */
    private static final long CONTAINER = Long.MIN_VALUE;

    private static final int TTL_BYTE = 0xff;
    private static final int TTL_BITS = 40;

    byte @Nullable [] data;

    /** Null for open to all; empty if the snapshot names an ACL that it does not have, until the log tells it. */
    @Nullable List<Acl> acl;

    long czxid;
    long mzxid;
    long pzxid;
    long ctime;
    long mtime;
    int version;

    /** How often a child was created under it, ever. */
    int creates;

    int aversion;

    /** 0 for none. */
    long owner;

    static OldZnode created(byte @Nullable [] data, @Nullable List<Acl> acl, long zxid, long timeMillis, long owner) {
        OldZnode znode = new OldZnode();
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

    static long ownerOfTtl(long ttlMillis) {
        return (long) TTL_BYTE << Long.SIZE - Byte.SIZE | ttlMillis;
    }

    static long ownerOfContainer() {
        return CONTAINER;
    }

    boolean isContainer() {
        return owner == CONTAINER;
    }

    /** In milliseconds; null for none. Sessions of server 255 begin with the same byte, but not with zeros after it. */
    @Nullable Long ttl() {
        return owner >>> TTL_BITS == ownerOfTtl(0) >>> TTL_BITS ? owner & (1L << TTL_BITS) - 1 : null;
    }

    boolean isEphemeral() {
        return owner != 0 && !isContainer() && ttl() == null;
    }
}
