package io.fluxkeeper.core.replica.fifo;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.read.ZooKeeperQueries;
import io.fluxkeeper.core.replica.request.ReadSource;
import io.fluxkeeper.core.replica.request.Reads;
import io.fluxkeeper.core.state.ReadAllowance;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.watch.ZooKeeperWatches;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Answers the ZooKeeper requests that need no log entry, using the current state and the connection's watches. A watch
 * that exceeds the memory budget is rejected with an error. If the watch is part of a {@code setWatches} request, the
 * connection is closed instead. ZooKeeper clients ignore errors from that request, and would rely on a watch that was
 * never registered.
 */
final class FifoReadProcessor implements FifoRequest.Answerer<FifoQueue> {
    /**
     * The maximum size of a multi-read's response. A ZooKeeper server has no such limit, but ZooKeeper clients accept
     * only 1 to 4 MiB.
     */
    private static final int REPLY_BYTES_MAX = 16 << 20;

    private final ReplicaContext context;
    private final ZooKeeperWatches registrations;
    private final WatchBudget watchBudget;
    private final ReadSource<FifoQueue> source = new ZooKeeperSource();

    FifoReadProcessor(ReplicaContext context, ZooKeeperWatches registrations, WatchBudget watchBudget) {
        this.watchBudget = watchBudget;
        this.context = context;
        this.registrations = registrations;
    }

    @Override
    public ServerReply refuse(FifoQueue queue, FifoRequest.Refuse request) {
        return new Refused(
                context.state.applied(), request.code(), request.path(), request.path(), null, null, null, null);
    }

    @Override
    public ServerReply read(FifoQueue queue, FifoRequest.Read request) {
        ServerReply reply = execute(source, queue, request.request());
        boolean absent = reply instanceof ServerReply.Existence existence && existence.stat() == null;
        ZooKeeperWatches.WatchKind watched = request.watched();
        if (watched == null || reply instanceof Refused || absent && !request.watchAbsent()) {
            return reply;
        }
        return registrations.add(queue.connection, watched, request.path()) ? reply : watchLimitReached();
    }

    /**
     * Answers a multi-read. One size limit applies to all results together, and a read is rejected if its result would
     * exceed the limit.
     */
    @Override
    public ServerReply readAll(FifoQueue queue, FifoRequest.ReadAll request) {
        List<ServerReply> replies = new ArrayList<>();
        ReadAllowance allowance = new ReadAllowance(context.state, REPLY_BYTES_MAX, queue.identities);
        ReadSource<FifoQueue> limited = (client, read) -> allowance.read(read);
        for (ClientRequest.ReadRequest read : request.requests()) {
            replies.add(execute(limited, queue, read));
        }
        return new ServerReply.AllRead(context.state.applied(), replies);
    }

    @Override
    public ServerReply lookUp(FifoQueue queue, FifoRequest.LookUp request) {
        boolean exists = context.state.tree().get(request.path()) != null; // an existing znode has a valid path
        if (exists && request.subject() == FifoRequest.Subject.DESCENDANTS) {
            // counting descendants requires the same permission as an Exists read
            ZnodePath path = new ZnodePath(request.path());
            return execute(
                    (client, read) -> ZooKeeperQueries.answer(
                            context.state,
                            client.session(),
                            client.identities,
                            request,
                            context.config.access().strict()),
                    queue,
                    new ClientRequest.Exists(path, ReadStamp.NONE));
        }
        return ZooKeeperQueries.answer(
                context.state,
                queue.session(),
                queue.identities,
                request,
                context.config.access().strict());
    }

    @Override
    public ServerReply watch(FifoQueue queue, FifoRequest.Watch request) {
        context.aclDryRun.checkWatch(request.path(), queue.identities);
        return registrations.add(queue.connection, request.subject(), request.path()) ? done() : watchLimitReached();
    }

    /**
     * Checks for or removes the matching watches. If the client may not read the znode, the reply always says that the
     * watch was found. This prevents an information leak: a one-shot watch disappears when it fires, so a truthful "not
     * found" would tell the client that the znode has changed.
     */
    @Override
    public ServerReply findWatches(FifoQueue queue, FifoRequest.FindWatches request) {
        boolean found = request.ends()
                ? registrations.remove(queue.connection, request.subjects(), request.path())
                : registrations.has(queue.connection, request.subjects(), request.path());
        Znode znode = context.state.tree().get(request.path());
        boolean hidden = znode == null
                ? Users.isWithin(request.path())
                        && !AccessRules.isSuper(queue.identities) // do not reveal which users exist
                : !context.state.mayRead(znode, queue.identities);
        return new ServerReply.WatchesFound(context.state.applied(), found || hidden);
    }

    @Override
    public ServerReply pass(FifoQueue queue, FifoRequest.Pass request) {
        return done();
    }

    @Override
    public @Nullable ServerReply restore(FifoQueue queue, FifoRequest.Restore request) {
        return registrations.restore(queue.connection, request.watched(), context.state.tree()) ? done() : null;
    }

    private ServerReply watchLimitReached() {
        return Refused.of(context.state.applied(), ErrorCode.LIMIT_REACHED, watchBudget.exhaustedMessage());
    }

    private ServerReply done() {
        return new ServerReply.Synced(context.state.applied());
    }

    private ServerReply execute(ReadSource<FifoQueue> from, FifoQueue queue, ClientRequest.ReadRequest request) {
        return Objects.requireNonNull(Reads.execute(context, from, queue, request, queue.identities));
    }

    private final class ZooKeeperSource implements ReadSource<FifoQueue> {
        @Override
        public ServerReply current(FifoQueue queue, ClientRequest.ReadRequest request) {
            boolean open = request instanceof ClientRequest.Exists exists
                    && context.state.settings().revealsExistenceOf(exists.path().value());
            return open
                    ? context.state.read(request)
                    : context.state.read(request, FifoRequest.BYTES_MAX, queue.identities);
        }

        @Override
        public ServerReply children(FifoQueue queue, ClientRequest.Children request) {
            return ZooKeeperQueries.children(context.state, request, queue.identities);
        }
    }
}
