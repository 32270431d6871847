package io.fluxkeeper.core.layout;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;

/**
 * The parent of a lock's nodes. A directory that a lock created is <em>temporary</em>, and is deleted once it is unused.
 * It is not a container, because an application may store data at the path that it locks. Instead, it is created with
 * version 1, and any later change to its data or ACL makes it permanent.
 */
public final class LockDirectory {
    public static final int TEMPORARY_VERSION = 1;

    private LockDirectory() {}

    public static boolean isTemporary(Stat stat) {
        return stat.version() == TEMPORARY_VERSION
                && stat.mzxid().equals(stat.czxid())
                && stat.dataLength() == 0
                && stat.aversion() == 0;
    }

    /** Whether a missing znode on the way to a lock is created as temporary. A top-level parent, such as {@code /locks}, is not. */
    public static boolean startsTemporary(String missing, ZnodePath lock) {
        return missing.lastIndexOf('/') > 0 || missing.length() > 1 && missing.equals(lock.value());
    }
}
