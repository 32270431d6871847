package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.contract.LineRequest;
import io.fluxkeeper.core.state.ReadAllowance;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.watch.Registrations;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers the ZooKeeper requests that need no log entry, from the current state and the connection's watches. A watch
 * that exceeds the budget is rejected. ZooKeeper clients ignore errors from {@code setWatches}, so in that case the
 * connection is closed instead: the client must not believe in a watch that was never registered.
 */
final class LineAnswers implements LineRequest.Answerer<Line> {
    /** The size limit for a listing or a multi-read. ZooKeeper has none, and its clients accept 1 to 4 MiB. */
    private static final int REPLY_BYTES_MAX = 16 << 20;

    private final ReplicaContext context;
    private final Registrations registrations;
    private final WatchBudget watchBudget;

    LineAnswers(ReplicaContext context, Registrations registrations, WatchBudget watchBudget) {
        this.watchBudget = watchBudget;
        this.context = context;
        this.registrations = registrations;
    }

    @Override
    public ServerReply refuse(Line line, LineRequest.Refuse request) {
        return Refused.at(context.state.applied(), request.code(), request.path(), request.path());
    }

    @Override
    public ServerReply read(Line line, LineRequest.Read request) {
        context.accessTrial.read(request.request(), line.who);
        int bytesMax = request.request() instanceof ClientRequest.GetData ? LineRequest.BYTES_MAX : REPLY_BYTES_MAX;
        ServerReply reply = context.state.read(request.request(), bytesMax, line.who);
        boolean absent = reply instanceof ServerReply.Existence existence && existence.stat() == null;
        Registrations.Subject watched = request.watched();
        if (watched == null || reply instanceof Refused || absent && !request.watchAbsent()) {
            return reply;
        }
        return registrations.add(line.connection, watched, request.path()) ? reply : noRoomForWatch();
    }

    /** The reads share one size limit; a read that no longer fits is rejected. */
    @Override
    public ServerReply readAll(Line line, LineRequest.ReadAll request) {
        List<ServerReply> replies = new ArrayList<>();
        ReadAllowance allowance = new ReadAllowance(context.state, REPLY_BYTES_MAX, line.who);
        for (ClientRequest.ReadRequest read : request.requests()) {
            context.accessTrial.read(read, line.who);
            replies.add(allowance.read(read));
        }
        return new ServerReply.AllRead(context.state.applied(), replies);
    }

    @Override
    public ServerReply lookUp(Line line, LineRequest.LookUp request) {
        boolean exists = context.state.tree().get(request.path()) != null; // if so, the path is also well-formed
        if (exists && request.subject() == LineRequest.Subject.DESCENDANTS) { // needs the same permission as exists
            ZnodePath path = new ZnodePath(request.path());
            context.accessTrial.read(new ClientRequest.Exists(path, ReadStamp.NONE), line.who);
        }
        return LookUps.answer(context.state, line, request);
    }

    @Override
    public ServerReply keepAcl(Line line, LineRequest.KeepAcl request) {
        return LookUps.answer(context.state, request);
    }

    @Override
    public ServerReply watch(Line line, LineRequest.Watch request) {
        context.accessTrial.watches(request.path(), line.who);
        return registrations.add(line.connection, request.subject(), request.path()) ? done() : noRoomForWatch();
    }

    /**
     * On a znode that the client may not read, a watch is always reported as found. Otherwise a fired watch would
     * reveal that the znode has changed.
     */
    @Override
    public ServerReply findWatches(Line line, LineRequest.FindWatches request) {
        boolean found = request.ends()
                ? registrations.remove(line.connection, request.subjects(), request.path())
                : registrations.has(line.connection, request.subjects(), request.path());
        Znode znode = context.state.tree().get(request.path());
        boolean hidden = znode == null
                ? Users.isWithin(request.path()) && !AccessRules.isSuper(line.who) // also hide which users do not exist
                : !context.state.shows(znode, line.who);
        return new ServerReply.WatchesFound(context.state.applied(), found || hidden);
    }

    @Override
    public ServerReply pass(Line line, LineRequest.Pass request) {
        return done();
    }

    @Override
    public @Nullable ServerReply restore(Line line, LineRequest.Restore request) {
        return registrations.restore(line.connection, request.watched(), context.state.tree()) ? done() : null;
    }

    private ServerReply noRoomForWatch() {
        return Refused.of(context.state.applied(), ErrorCode.LIMIT_REACHED, watchBudget.exhaustedMessage());
    }

    private ServerReply done() {
        return new ServerReply.Synced(context.state.applied());
    }
}
