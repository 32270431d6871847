package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Curator's semaphores and our locks from using one path at the same time. Curator counts only the znodes in {@code PATH/leases}, so
 * neither would wait for the other.
 */
final class CuratorSemaphores {
    private static final String LEASES = "/leases";
    private static final String LEASE_NAME_END = "-lease-";

    /** Sorts just before the names of Curator's znodes. */
    private static final String BEFORE_CURATORS = "_c_";

    private CuratorSemaphores() {}

    static String conflict(String lock) {
        return "a semaphore of Curator and a lock of Fluxkeeper do not exclude each other, so they cannot both use "
                + lock + "; stop all users of one of them first";
    }

    /** Whether a semaphore of Curator has holders or waiters at this path. */
    static boolean isInUse(ZnodeTree tree, ZnodePath lock) {
        String leases = lock.value() + LEASES;
        return tree.get(leases) != null
                && tree.children(leases, BEFORE_CURATORS, 1, Integer.MAX_VALUE).names().stream()
                        .anyMatch(name -> LockNodeName.isCurators(name) && name.contains(LEASE_NAME_END));
    }

    /**
     * Returns the lock of ours with which a new znode would conflict; null if there is none.
     *
     * @param requested the znode's path without its sequence number
     */
    static @Nullable String lockInTheWayOf(ZnodeTree tree, String parent, String requested) {
        if (!requested.endsWith(LEASE_NAME_END)
                || !parent.endsWith(LEASES)
                || !LockNodeName.isCurators(requested.substring(parent.length() + 1))) {
            return null;
        }
        String lock = parent.substring(0, parent.length() - LEASES.length());
        return tree.locks().hasOurNodes(lock) ? lock : null;
    }
}
