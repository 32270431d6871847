package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ClientRequest.ReadRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.InternalReplyHandle;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.ReplicaInput.Requested;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ReadIndexRequest;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ReadIndexResponse;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.read.WaitingReads.WaitingRead;
import io.fluxkeeper.core.replica.request.ReadSource;
import io.fluxkeeper.core.replica.request.Reads;
import io.fluxkeeper.core.znode.Identity;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads. A read is answered at once if the local state is fresh enough; otherwise it waits, subject to a timeout
 * and a limit on waiting reads. A linearizable read first gets a read index from the leader. A sync is a linearizable
 * read that returns no data.
 */
public final class ReadProcessor implements ReplicaProcessor {
    public static final String NOT_SERVING = "this peer is not part of a quorum now; try another peer";

    private static final byte[] NO_PASSWORD = {};

    /** A linearizable read whose read index is not known yet. */
    private record AwaitingReadIndex(Caller from, ReadRequest request, long deadlineTick) {}

    /**
     * On the leader: the sender of a read index request.
     *
     * @param from the requesting follower; null for a client of this peer
     */
    private record ReadIndexRequester(@Nullable PeerId from, long link, long token) {}

    private final ReplicaContext context;
    private final ResponseBudget responseBudget;
    private final PinnedListings pins;
    private final HistoryReads history;
    private final PastReads past;
    private final ReadSource<Caller> source = new NativeSource();
    private final WaitingReads waiting = new WaitingReads();
    private final Map<Long, AwaitingReadIndex> awaitingReadIndex = new LinkedHashMap<>();
    private final Map<Long, ReadIndexRequester> requesters = new LinkedHashMap<>();

    /** On the leader: callbacks that wait for a quorum to confirm its leadership. */
    private final Map<Long, Runnable> leadershipChecks = new HashMap<>();

    /** The number of reads that wait for a read index, per connection. */
    private final Map<Long, Integer> awaitingByConnection = new HashMap<>();

    private long lastToken;

    public ReadProcessor(ReplicaContext context, ResponseBudget responseBudget, ChangeLogReads changeLogReads) {
        this.context = context;
        this.responseBudget = responseBudget;
        this.pins = new PinnedListings(context);
        this.history = new HistoryReads(context, responseBudget, changeLogReads);
        this.past = new PastReads(context, responseBudget, changeLogReads);
    }

    public int size() {
        return waiting.size()
                + awaitingReadIndex.size()
                + responseBudget.size()
                + history.turns.size()
                + past.turns.size();
    }

    /** On the leader: the number of read index requests that wait for a quorum. */
    public int pendingReadIndexes() {
        return requesters.size();
    }

    /** Whether a read of the history or the past is waiting for the next batch. */
    public boolean hasMoreToDo() {
        return history.hasMoreToDo() || past.hasMoreToDo();
    }

    @Override
    public void endOfBatch() {
        history.serveNext();
        past.serveNext();
    }

    /** This peer's pinned listings. */
    public PinnedListings pins() {
        return pins;
    }

    public void unpin(long connection, ReplyHandle handle, long pin) {
        pins.unpin(connection, pin);
        context.output.reply(handle, new ServerReply.Unpinned(context.state.applied()));
    }

    /** The reply handle of an internal read, whose reply goes to no client. */
    private static final class InternalRead extends InternalReplyHandle {
        private final Consumer<ServerReply> then;

        InternalRead(Consumer<ServerReply> then) {
            this.then = then;
        }

        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            then.accept(reply);
        }
    }

    /**
     * Fetches the latest committed zxid, as a client's sync does, and passes it to the callback. The callback receives
     * null on failure or timeout.
     */
    public void whenSynced(Consumer<@Nullable Zxid> then) {
        ReplyHandle own =
                new InternalRead(reply -> then.accept(reply instanceof ServerReply.Synced ? reply.zxid() : null));
        ClientRequest.Sync sync = new ClientRequest.Sync(ReadStamp.NONE);
        readLinearizable(new Requested(0, own, sync, NO_PASSWORD, List.of(Identity.SUPER)), sync);
    }

    public void read(Caller from, ReadRequest request) {
        if (request.stamp().linearizable() || request instanceof ClientRequest.Sync) {
            readLinearizable(from, request);
            return;
        }
        if (!context.mayRead(from.connection())) {
            notServing(from.handle());
            return;
        }
        Zxid atLeast =
                request.stamp().atLeast() == null ? Zxid.ZERO : request.stamp().atLeast();
        if (WaitingReads.isFresh(context.state, request.stamp(), atLeast)) {
            answer(from, request);
        } else {
            await(from, request, atLeast, deadline());
        }
    }

    /** Answers the waiting reads that the applied zxid now satisfies. */
    public void applied() {
        if (waiting.size() > 0) {
            waiting.applied(context.state, this::answer);
        }
    }

    /** Rechecks the session's waiting reads after one of its writes was applied or the session ended. */
    public void executed(SessionId session) {
        if (waiting.size() > 0) {
            waiting.executed(session, context.state, this::answer);
        }
    }

    @Override
    public void stateReplaced() {
        pins.stateReplaced();
        waiting.stateReplaced(context.state, this::answer);
    }

    @Override
    public void connectionClosed(long connection) {
        pins.connectionClosed(connection);
        // Drop all of the connection's waiting reads. The server stops counting their memory when the connection
        // closes, so keeping them would use memory that no budget covers.
        waiting.connectionClosed(connection);
        history.turns.connectionClosed(connection);
        past.turns.connectionClosed(connection);
        if (awaitingByConnection.remove(connection) != null) {
            awaitingReadIndex.values().removeIf(read -> read.from().connection() == connection);
        }
    }

    @Override
    public void tick() {
        pins.tick();
        waiting.expire(context.tick, read -> rejectTimedOut(read.from.handle()));
        while (!awaitingReadIndex.isEmpty()) {
            Map.Entry<Long, AwaitingReadIndex> oldest =
                    awaitingReadIndex.entrySet().iterator().next();
            if (oldest.getValue().deadlineTick() > context.tick) {
                break;
            }
            removeAwaiting(oldest.getKey());
            rejectTimedOut(oldest.getValue().from().handle());
        }
    }

    /** Resends the pending read index requests after a leader change or a reconnection to the leader. */
    @Override
    public void leaderFound() {
        for (Map.Entry<Long, AwaitingReadIndex> entry : List.copyOf(awaitingReadIndex.entrySet())) {
            requestReadIndex(entry.getKey());
        }
    }

    /** Drops the read index requests that this peer had as leader. Their senders retry with the next leader. */
    @Override
    public void leaderLost() {
        requesters.clear();
        leadershipChecks.clear();
    }

    /** On the leader: handles a follower's read index request. */
    public void onReadIndexRequest(PeerId from, long link, ReadIndexRequest message) {
        long token = ++lastToken;
        requesters.put(token, new ReadIndexRequester(from, link, message.token()));
        context.broadcast.requestReadIndex(token, from, context.effects);
    }

    /**
     * On the leader: runs the callback once a quorum confirms the leadership. The callback is dropped if the leadership
     * is lost first.
     */
    public void whenLeadershipConfirmed(Runnable then) {
        long token = ++lastToken;
        leadershipChecks.put(token, then);
        context.broadcast.requestReadIndex(token, null, context.effects);
    }

    /** On the leader: handles a read index that a quorum has confirmed. */
    public void indexReady(long token, Zxid zxid) {
        Runnable callback = leadershipChecks.remove(token);
        if (callback != null) {
            callback.run();
            return;
        }
        ReadIndexRequester requester = requesters.remove(token);
        if (requester == null) {
            return; // leadership was lost and regained in the meantime
        }
        if (requester.from() == null) {
            onReadIndex(requester.token(), zxid);
        } else {
            context.output.send(
                    requester.from(),
                    requester.link(),
                    new ReadIndexResponse(context.status.epoch(), requester.token(), zxid));
        }
    }

    /**
     * Resumes a linearizable read once its read index is known. The index covers everything committed before the read
     * arrived.
     */
    public void onReadIndex(long token, Zxid zxid) {
        AwaitingReadIndex read = removeAwaiting(token);
        if (read == null) {
            return; // the read has timed out or was already answered
        }
        Zxid seen = read.request().stamp().atLeast();
        Zxid atLeast = seen == null ? zxid : Zxid.max(zxid, seen);
        if (WaitingReads.isFresh(context.state, read.request().stamp(), atLeast)) {
            answer(read.from(), read.request());
        } else {
            await(read.from(), read.request(), atLeast, read.deadlineTick());
        }
    }

    private void readLinearizable(Caller from, ReadRequest request) {
        if (!mayWait(from.connection())) {
            tooBusy(from.handle());
            return;
        }
        long token = ++lastToken;
        awaitingReadIndex.put(token, new AwaitingReadIndex(from, request, deadline()));
        awaitingByConnection.merge(from.connection(), 1, Integer::sum);
        requestReadIndex(token);
    }

    private @Nullable AwaitingReadIndex removeAwaiting(long token) {
        AwaitingReadIndex read = awaitingReadIndex.remove(token);
        if (read != null) {
            awaitingByConnection.computeIfPresent(
                    read.from().connection(), (connection, count) -> count == 1 ? null : count - 1);
        }
        return read;
    }

    /** Whether the connection may have another waiting read. */
    private boolean mayWait(long connection) {
        int held = waiting.sizeOf(connection)
                + awaitingByConnection.getOrDefault(connection, 0)
                + responseBudget.sizeOf(connection)
                + history.turns.sizeOf(connection)
                + past.turns.sizeOf(connection);
        return FairShare.admits(context.config.bounds().waitingReadsMax(), size(), held, 1);
    }

    private void requestReadIndex(long token) {
        if (context.isLeading()) {
            long own = ++lastToken;
            requesters.put(own, new ReadIndexRequester(null, 0, token));
            context.broadcast.requestReadIndex(own, null, context.effects);
        } else if (context.isFollowing()) {
            context.sendToLeader(new ReadIndexRequest(context.status.epoch(), token));
        }
    }

    private long deadline() {
        return context.tick + context.leaderWaitTicks();
    }

    private void await(Caller from, ReadRequest request, Zxid atLeast, long deadlineTick) {
        if (!mayWait(from.connection())) {
            tooBusy(from.handle());
            return;
        }
        waiting.add(new WaitingRead(from, request, atLeast, deadlineTick), context.state);
    }

    private void answer(WaitingRead read) {
        answer(read.from, read.request);
    }

    private void answer(Caller from, ReadRequest request) {
        if (responseBudget.hasCapacityFor(from.connection()) || !responseBudget.mustWait(from.connection(), request)) {
            answerNow(from, request);
        } else if (!mayWait(from.connection())) {
            tooBusy(from.handle());
        } else {
            responseBudget.hold(from.connection(), () -> answerAfterBudgetWait(from, request));
        }
    }

    /**
     * Answers a read that waited for the response budget. The state was already fresh enough for the read before the
     * wait, so freshness is not checked again.
     */
    private void answerAfterBudgetWait(Caller from, ReadRequest request) {
        if (context.mayRead(from.connection())) {
            answerNow(from, request);
        } else {
            notServing(from.handle());
        }
    }

    private void notServing(ReplyHandle handle) {
        refuse(handle, ErrorCode.NOT_SERVING, NOT_SERVING);
    }

    private void answerNow(Caller from, ReadRequest request) {
        if (context.loadingSnapshot) {
            notServing(from.handle());
            return;
        }
        ServerReply reply = Reads.execute(context, source, from, request, from.identities());
        if (reply != null) {
            responseBudget.charge(from.connection(), reply);
            context.output.answer(from, reply);
        }
    }

    private final class NativeSource implements ReadSource<Caller> {
        @Override
        public ServerReply current(Caller from, ReadRequest request) {
            return context.state.read(request, context.config.bounds().replyBytesMax(), from.identities());
        }

        @Override
        public ServerReply children(Caller from, ClientRequest.Children request) {
            Long pin = request.pin();
            return pin == null ? current(from, request) : pins.page(from, request, pin);
        }

        @Override
        public @Nullable ServerReply history(Caller from, ClientRequest.GetHistory request) {
            return enqueue(history.turns, from, request);
        }

        @Override
        public @Nullable ServerReply past(Caller from, ClientRequest.GetPast request) {
            return enqueue(past.turns, from, request);
        }

        private <Q extends ReadRequest> @Nullable ServerReply enqueue(ReadTurns<Q> turns, Caller from, Q request) {
            if (mayWait(from.connection())) {
                turns.add(from, request);
            } else {
                tooBusy(from.handle());
            }
            return null;
        }
    }

    private void rejectTimedOut(ReplyHandle handle) {
        refuse(
                handle,
                ErrorCode.READ_TIMEOUT,
                "the read timed out waiting for this peer to catch up (last applied zxid " + context.state.applied()
                        + "); try another peer");
    }

    private void tooBusy(ReplyHandle handle) {
        refuse(
                handle,
                ErrorCode.TOO_BUSY,
                "too many reads are waiting on this peer (" + size() + "); try again later (replica.waitingReadsMax)");
    }

    private void refuse(ReplyHandle handle, ErrorCode code, String message) {
        context.output.reply(handle, Refused.of(context.state.applied(), code, message));
    }
}
