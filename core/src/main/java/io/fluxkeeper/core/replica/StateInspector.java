package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import io.fluxkeeper.core.replica.fifo.FifoProcessor;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.Quotas;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.watch.WatchedPath;
import io.fluxkeeper.core.watch.Watches;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Implements {@link ReplicaInspector} by reading the replica's current state. */
record StateInspector(ReplicaContext context, Attachments attachments, Watches streams, FifoProcessor fifo)
        implements ReplicaInspector {
    @Override
    public boolean servesReads() {
        return context.mayRead() && !context.loadingSnapshot;
    }

    @Override
    public @Nullable ZnodeInfo znode(String path) {
        Znode znode = context.state.tree().get(path);
        return znode == null ? null : new ZnodeInfo(znode.stat(), znode.isContainer(), znode.ttlMillis(), znode.acl());
    }

    @Override
    public @Nullable String nextPath(String top, String after, int depth) {
        return context.state.tree().next(top, after, depth);
    }

    @Override
    public @Nullable QuotaInfo quota(String path) {
        Quotas.Quota quota = context.state.tree().quotas().of(path);
        return quota == null ? null : new QuotaInfo(path, quota.limits(), quota.use());
    }

    @Override
    public @Nullable SessionInfo session(SessionId id) {
        StateMachine.SessionView session = context.state.session(id);
        return session == null
                ? null
                : new SessionInfo(
                        id, session.timeoutMillis(), context.state.tree().ephemeralCount(id));
    }

    @Override
    public List<ZnodePath> ephemerals(SessionId id, int limit) {
        return context.state.tree().ephemeralsOf(id).stream().limit(limit).toList();
    }

    @Override
    public List<SessionId> sessionsOf(long connection) {
        return List.copyOf(attachments.on(connection));
    }

    @Override
    public int watchCountOf(long connection) {
        return streams.sizeOf(connection) + fifo.watchesOf(connection);
    }

    @Override
    public List<WatchedPath> watchesOf(long connection, int limit) {
        return streams.sizeOf(connection) > 0
                ? streams.pathsOf(connection, limit)
                : fifo.watchedPaths(connection, limit);
    }

    @Override
    public List<SessionInfo> sessions(int limit) {
        return StreamSupport.stream(context.state.sessions().spliterator(), false)
                .limit(limit)
                .map(each -> Objects.requireNonNull(session(each.id())))
                .toList();
    }

    @Override
    public boolean maySeePaths(List<Identity> identities) {
        return !context.config.access().strict()
                || context.operators.allows(OperatorPolicy.Action.SEE_REQUESTED_PATHS, identities);
    }
}
