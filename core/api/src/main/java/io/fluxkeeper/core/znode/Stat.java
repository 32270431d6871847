package io.fluxkeeper.core.znode;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;

/**
 * The metadata of a znode, with the same fields as ZooKeeper's {@code Stat}.
 *
 * @param czxid the transaction that created the znode
 * @param mzxid the transaction that last changed its data
 * @param ctime the creation time in epoch milliseconds, by the leader's clock
 * @param mtime the time of the last data change, by the same clock
 * @param version the number of data changes
 * @param cversion the number of child changes, computed as in ZooKeeper: {@code 2 * creates - numChildren}
 * @param aversion the number of ACL changes
 * @param ephemeralOwner the owning session; {@link SessionId#NONE} unless the znode is ephemeral
 * @param dataLength the data size in bytes; 0 for empty or null data
 * @param numChildren the current number of children
 * @param pzxid the transaction that last created or deleted a child; initially {@code czxid}
 */
public record Stat(
        Zxid czxid,
        Zxid mzxid,
        long ctime,
        long mtime,
        int version,
        int cversion,
        int aversion,
        SessionId ephemeralOwner,
        int dataLength,
        int numChildren,
        Zxid pzxid) {}
