package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.watch.WatchedPath;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaUse;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a replica's znodes, sessions and connections, with details that the client protocols do not
 * expose. It ignores ACLs, so it is for operators only. The view is valid only during {@link ReplicaInput.Inspect}; its
 * results are immutable.
 */
public interface ReplicaInspector {
    /** Whether the peer currently answers reads. While this is false, callers may inspect only connections. */
    boolean servesReads();

    /** Returns the znode's metadata; null if the znode does not exist. */
    @Nullable ZnodeInfo znode(String path);

    /**
     * Returns the first path after {@code after} in the subtree of {@code top}, in path order; null if there are no
     * more paths.
     *
     * @param after the exclusive lower bound, which need not exist
     * @param depth the number of levels below {@code top} to include
     */
    @Nullable String nextPath(String top, String after, int depth);

    /** Returns the limits and usage of a quota; null if no quota is set on exactly this path. */
    @Nullable QuotaInfo quota(String path);

    /** Returns the session's details; null if the session has ended. */
    @Nullable SessionInfo session(SessionId id);

    /** Whether a ZooKeeper client may see the paths that other clients use. */
    boolean maySeePaths(List<Identity> identities);

    /** Returns the sessions with the lowest ids. */
    List<SessionInfo> sessions(int limit);

    List<ZnodePath> ephemerals(SessionId id, int limit);

    List<SessionId> sessionsOf(long connection);

    int watchCountOf(long connection);

    List<WatchedPath> watchesOf(long connection, int limit);

    record ZnodeInfo(
            Stat stat,
            boolean container,
            @Nullable Long ttlMillis,
            @Nullable List<Acl> acl) {}

    record QuotaInfo(String path, QuotaLimits limits, QuotaUse use) {}

    record SessionInfo(SessionId id, int timeoutMillis, int ephemerals) {}
}
