package io.fluxkeeper.core.replica.fifo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.Refusals;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.fifo.FifoQueue.QueuedRequest;
import io.fluxkeeper.core.replica.read.ResponseBudget;
import io.fluxkeeper.core.replica.write.RequestedWrite;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.EffectiveIdentities;
import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.core.watch.PendingEvents;
import io.fluxkeeper.core.watch.WatchedPath;
import io.fluxkeeper.core.watch.ZooKeeperWatches;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Serves ZooKeeper clients, which rely on FIFO order; each connection has a {@link FifoQueue}. A write gets its cxid
 * and is submitted on arrival, which keeps the pipeline full. A read runs once all earlier requests are answered, in
 * the same step that applied the preceding write. Replies are sent only from the head of the queue.
 *
 * <p>A read must not see a write that the client sent after it. Once the later write is submitted, the read can
 * therefore no longer wait for response memory. For this reason, a write is deferred until every earlier read has
 * either been answered or reserved memory for its response.
 *
 * <p>ZooKeeper's protocol has no "try again later" error. A write that meets back-pressure is therefore resubmitted on
 * every tick, in order and with the same cxid. A connection that can no longer be served is closed, and its client
 * moves to another peer.
 */
public final class FifoProcessor
        implements ReplicaProcessor, FifoRequest.Handler<QueuedRequest>, FifoRequest.Submitter<QueuedRequest> {
    private final ReplicaContext context;
    private final FifoSessions sessions;
    private final ResponseBudget responseBudget;
    private final Function<List<Identity>, ServerReply> status;
    private final ZooKeeperWatches registrations;
    private final PendingEvents events;
    private final WatchBudget watchBudget;
    private final FifoReadProcessor answers;
    private final Map<Long, FifoQueue> queues = new HashMap<>();
    private final Map<SessionId, FifoQueue> bySession = new HashMap<>();

    /** The queues that have writes to resubmit. */
    private final Set<FifoQueue> held = new LinkedHashSet<>();

    /**
     * The queues that have sent a reply during this input batch. A reply may unblock a queue's deferred writes, so
     * these queues are checked again at the end of the batch.
     */
    private final Set<FifoQueue> advanced = new LinkedHashSet<>();

    public FifoProcessor(
            ReplicaContext context,
            FifoSessions sessions,
            ResponseBudget responseBudget,
            Function<List<Identity>, ServerReply> status,
            WatchBudget watchBudget,
            BiConsumer<Long, EventBatch.Selection> eventOutput) {
        this.context = context;
        this.sessions = sessions;
        this.responseBudget = responseBudget;
        this.status = status;
        this.watchBudget = watchBudget;
        this.events = new PendingEvents(eventOutput);
        this.registrations = new ZooKeeperWatches(events, new EventAccess(), watchBudget);
        this.answers = new FifoReadProcessor(context, registrations, watchBudget);
    }

    // Incoming requests.

    @SuppressWarnings("ReferenceEquality")
    public void requested(ReplicaInput.FifoRequested input) {
        FifoQueue queue =
                queues.computeIfAbsent(input.connection(), connection -> new FifoQueue(connection, this::answered));
        if (!queue.isEnded()) {
            queue.identities = input.identities();
            FifoRequest request = input.request();
            if (context.readOnly.includes(queue.connection)) {
                request = ReadOnlySessions.localFormOf(request);
            }
            request.handledBy(this, queue.newRequest(request == input.request() ? input : input.with(request)));
        }
    }

    /** Checks whether a connection's client has the ACL permission to receive a watch event. */
    private final class EventAccess implements ZooKeeperWatches.ReadAuthorizer {
        @Override
        public boolean mayRead(long connection, String path, List<Acl> acl) {
            List<Identity> identities = identitiesOf(connection);
            if (AccessRules.allow(acl, Acl.READ, identities)
                    || context.state.settings().revealsExistenceOf(path)) {
                return true;
            }
            boolean allowedByDryRun = AccessRules.allow(acl, Acl.READ, identities, enforcesAcls());
            if (allowedByDryRun) {
                context.aclDryRun.reportExposed(path, identities);
            }
            return allowedByDryRun;
        }

        @Override
        public Predicate<List<Acl>> permissions(long connection, boolean enforced) {
            List<Identity> identities = identitiesOf(connection);
            return acl -> AccessRules.allow(acl, Acl.READ, identities, enforced);
        }

        @Override
        public boolean enforcesAcls() {
            return context.state.enforcesAcls();
        }

        @Override
        public boolean hidesDescendants() {
            return context.config.access().strict();
        }

        @Override
        public void wouldHide(long connection, String path) {
            context.aclDryRun.reportExposed(path, identitiesOf(connection));
        }

        private List<Identity> identitiesOf(long connection) {
            FifoQueue queue = queues.get(connection);
            return queue == null ? List.of() : EffectiveIdentities.of(queue.identities, context.state.tree());
        }
    }

    /**
     * Sends the connection's pending watch events, and then the reply. A client must receive a watch event before any
     * reply that shows the change behind the event.
     */
    private void reply(QueuedRequest pending, ServerReply reply) {
        events.flush(pending.queue.connection);
        context.output.replyInOrder(pending.queue.connection, pending.input.handle(), reply, context.state.applied());
    }

    /** Sends all pending watch events. Call at the end of a batch, after the last transaction has been applied. */
    public void flushEvents() {
        events.flushAll();
    }

    @Override
    public void onStatus(QueuedRequest pending, FifoRequest.Status request) {
        reply(pending, status.apply(pending.input.identities()));
    }

    @Override
    public void onHeartbeat(QueuedRequest pending, FifoRequest.Heartbeat request) {
        if (checkAttached(pending.queue)) {
            sessions.heartbeat(pending, pending.queue.session());
        }
    }

    @Override
    public void onConnect(QueuedRequest pending, FifoRequest.Connect request) {
        if (!isOpen(pending.queue)) {
            return;
        }
        if (request.canBeReadOnly() && context.readOnly.isActive()) {
            pending.queue.add(pending);
            pending.answer = ReadOnlySessions.connect(context, pending, request, timeoutOf(request));
            advance(pending.queue);
        } else {
            pending.queue.addLogged(pending);
            admitWrites(pending.queue);
        }
    }

    @Override
    public void onLogged(QueuedRequest pending, FifoRequest.Logged request) {
        FifoQueue queue = pending.queue;
        if (checkAttached(queue)) {
            queue.addLogged(pending);
            admitWrites(queue);
        }
    }

    @Override
    public void onLocal(QueuedRequest pending, FifoRequest.LocalRequest request) {
        if (checkAttached(pending.queue)) {
            pending.queue.add(pending);
            advance(pending.queue);
        }
    }

    private boolean isOpen(FifoQueue queue) {
        if (context.shuttingDown) {
            end(queue, Refusals.SHUTTING_DOWN);
        }
        return !queue.isEnded();
    }

    /** Whether the queue's session is still attached here. If so, marks it as active; if not, closes the connection. */
    private boolean checkAttached(FifoQueue queue) {
        if (isOpen(queue) && !sessions.touchIfAttached(queue.connection, queue.session()) && !isOpenReadOnly(queue)) {
            end(queue, "the session is not attached to this connection");
        }
        return !queue.isEnded();
    }

    private boolean isOpenReadOnly(FifoQueue queue) {
        return context.readOnly.includes(queue.connection) && !context.readOnly.isClosing(queue.connection);
    }

    // Submission to the log, including retries.

    /**
     * Submits the queue's deferred writes in order. First reserves response memory for each read that precedes a write,
     * and stops if a reservation fails.
     */
    private void admitWrites(FifoQueue queue) {
        while (queue.hasDeferredWrites() && reserve(queue.nextToAdmit())) {
            QueuedRequest next = queue.nextToAdmit();
            queue.admitNext();
            if (next.logged) {
                submit(next);
            }
        }
        if (queue.awaitsBudget && queue.hasAdmittedWrites()) {
            advance(queue);
        }
    }

    private boolean reserve(QueuedRequest pending) {
        if (pending.logged) {
            return true;
        }
        FifoQueue queue = pending.queue;
        if (pending.forecastBytes < 0) {
            FifoRequest.LocalRequest read = (FifoRequest.LocalRequest) pending.input.request();
            pending.forecastBytes = queue.forecast.bytesOf(read, context.state, queue.identities);
        }
        pending.reserved = responseBudget.tryReserve(queue.connection, pending.forecastBytes);
        return pending.reserved;
    }

    private void submit(QueuedRequest pending) {
        if (pending.queue.isHeld()) {
            hold(pending); // must not overtake the writes that are awaiting a retry
        } else if (!pending.queue.isEnded()) {
            ((FifoRequest.Logged) pending.input.request()).submittedBy(this, pending);
        }
    }

    /**
     * Submits the deferred writes that this batch's replies have unblocked. They cannot be submitted when the reply is
     * sent, because a transaction may then still be in the middle of being applied.
     */
    @Override
    public void endOfBatch() {
        while (!advanced.isEmpty()) {
            FifoQueue queue = advanced.iterator().next();
            advanced.remove(queue);
            admitWrites(queue);
        }
    }

    @Override
    public void open(QueuedRequest pending, FifoRequest.Connect connect) {
        SessionId session = connect.session();
        byte[] password = session == null ? null : connect.password();
        sessions.open(
                pending,
                new ClientRequest.OpenSession(timeoutOf(connect), session, NullableBytes.of(password), null),
                connect.password());
    }

    private int timeoutOf(FifoRequest.Connect connect) {
        EnsembleSettings settings = context.state.settings();
        return Math.max(
                settings.zooKeeperTimeoutMillisMin(),
                Math.min(settings.zooKeeperTimeoutMillisMax(), connect.timeoutMillis()));
    }

    @Override
    public void write(QueuedRequest pending, FifoRequest.Write write) {
        sessions.write(pending, pending.queue.stamp(pending), RequestedWrite.of(write.operations(), write.multi()));
    }

    @Override
    public void close(QueuedRequest pending, FifoRequest.Close close) {
        sessions.close(pending, pending.queue.stamp(pending));
    }

    // Replies to submitted requests.

    private void answered(QueuedRequest pending, ServerReply reply) {
        FifoQueue queue = pending.queue;
        if (queue.isEnded() || pending.answer != null) {
            return; // the connection is closing, or this request already has its reply
        }
        ErrorCode refused = reply instanceof Refused why ? why.code() : null;
        if (refused != null && isRetryable(refused, queue)) {
            hold(pending);
        } else if (refused != null && requiresReconnect(refused)) {
            end(queue, "this peer cannot serve the request: " + refused);
        } else if (pending.input.request() instanceof FifoRequest.Heartbeat) {
            reply(pending, reply);
        } else {
            pending.answer = reply;
            advance(queue);
        }
    }

    /** Whether the rejection is temporary and consumed no cxid, so that the same write may be resubmitted. */
    private boolean isRetryable(ErrorCode code, FifoQueue queue) {
        return switch (code) {
            case TOO_BUSY, DISK_FULL, GAP, WINDOW_FULL -> true;
            case SESSION_MOVED -> queue.isConnected() && sessions.isAttached(queue.connection, queue.session());
            default -> false;
        };
    }

    /**
     * Whether the error has no ZooKeeper equivalent. The connection is then closed, and the client tries another peer.
     */
    private static boolean requiresReconnect(ErrorCode code) {
        return switch (code) {
            case NOT_SERVING,
                    READ_TIMEOUT,
                    SHUTTING_DOWN,
                    OUTCOME_UNKNOWN,
                    UNKNOWN_SESSION,
                    SESSION_MOVED,
                    PEER_BEHIND -> true;
            default -> false;
        };
    }

    private void hold(QueuedRequest pending) {
        pending.queue.hold(pending);
        held.add(pending.queue);
    }

    // Answering from the head of the queue.

    private void advance(FifoQueue queue) {
        QueuedRequest head = queue.head();
        while (head != null && isAnswered(head)) {
            sendHeadReply(head);
            head = queue.head();
        }
    }

    /**
     * Returns whether the request's reply is ready. If the request needs no log entry, first tries to answer it,
     * provided that there is memory for the response.
     */
    private boolean isAnswered(QueuedRequest head) {
        if (head.answer == null && head.input.request() instanceof FifoRequest.LocalRequest request) {
            answer(head, request);
        }
        return head.answer != null;
    }

    private void answer(QueuedRequest head, FifoRequest.LocalRequest request) {
        FifoQueue queue = head.queue;
        if (!context.mayRead(queue.connection)) {
            end(queue, "this peer is not part of a quorum");
        } else if (responseBudget.hasCapacityFor(queue.connection)
                || !request.mayBeLarge(read -> responseBudget.mustWait(queue.connection, read))) {
            execute(head, request);
        } else if (!queue.hasAdmittedWrites()) {
            awaitBudget(queue);
        } else if (responseBudget.mayOverdraw() || fitsReservation(head, request)) {
            execute(head, request);
            if (head.answer != null) {
                responseBudget.overdraw(queue.connection, head.answer);
            }
        } else {
            endAtLimit(
                    queue,
                    "responses",
                    "not enough memory for responses: a queued read's result outgrew the memory reserved for it."
                            + " Give this peer a larger heap");
        }
    }

    /**
     * Whether the read's response still fits in the memory that was reserved for it. The estimate ignores the queue's
     * pending writes, because they all come after this read.
     */
    private boolean fitsReservation(QueuedRequest head, FifoRequest.LocalRequest request) {
        return new ResponseForecast().bytesOf(request, context.state, head.queue.identities) <= head.forecastBytes;
    }

    private void execute(QueuedRequest head, FifoRequest.LocalRequest request) {
        head.answer = request.answeredBy(answers, head.queue);
        if (head.answer == null) {
            endAtLimit(head.queue, "watches", watchBudget.exhaustedMessage());
        }
    }

    private void awaitBudget(FifoQueue queue) {
        if (!queue.awaitsBudget) {
            queue.awaitsBudget = true;
            responseBudget.await(queue.connection, () -> {
                queue.awaitsBudget = false;
                advance(queue);
            });
        }
    }

    private void sendHeadReply(QueuedRequest head) {
        FifoQueue queue = head.queue;
        ServerReply answer = queue.removeHead();
        if (answer instanceof ServerReply.SessionOpened opened && !isOpenReadOnly(queue)) {
            if (isFromAnotherHistory(head, opened)) {
                end(
                        queue,
                        "the client's last seen zxid is ahead of this ensemble: the client used another ensemble,"
                                + " or this ensemble was restored from a backup");
                return;
            }
            bySession.put(queue.session(), queue);
        }
        responseBudget.charge(queue.connection, answer);
        if (head.reserved) {
            responseBudget.unreserve(queue.connection, head.forecastBytes);
        }
        if (queue.hasDeferredWrites()) {
            advanced.add(queue);
        }
        reply(head, answer);
    }

    /**
     * Whether the client has seen a zxid that this ensemble cannot have sent it, for example a zxid from another
     * ensemble. The transaction that opened or attached the session was logged after the client connected, so any zxid
     * that the client got from this ensemble must be lower.
     */
    private static boolean isFromAnotherHistory(QueuedRequest pending, ServerReply.SessionOpened opened) {
        return pending.input.request() instanceof FifoRequest.Connect connect
                && !opened.zxid().isAfter(connect.seen());
    }

    // Notifications from the replica.

    /** Fires the watches for an applied transaction. Call before any reply that could reveal the changes. */
    public void applied(List<Change> changes) {
        registrations.applied(changes, context.state.tree(), context.state.changes());
    }

    /**
     * If the transaction ended a session, closes that session's connection, unless the client itself asked to close the
     * session. Called after the transaction's reply has been sent.
     */
    public void executed(Applied applied) {
        SessionId ended = applied.ended();
        FifoQueue queue = ended == null ? null : bySession.remove(ended);
        if (queue != null && !queue.hasClosed()) {
            end(queue, "session " + ended + " has ended");
        }
    }

    /** Resubmits temporarily rejected writes, and closes connections that have waited too long. */
    @Override
    public void tick() {
        if (!context.mayRead()) {
            queues.values().stream()
                    .filter(queue -> !isOpenReadOnly(queue) && !awaitsTakeOver(queue))
                    .toList()
                    .forEach(queue -> end(queue, "this peer is not part of a quorum"));
        }
        for (FifoQueue queue : new ArrayList<>(held)) {
            held.remove(queue);
            if (queue.retries() >= context.config.bounds().readWaitTicks()) {
                end(queue, "timed out waiting for the leader to accept this connection's writes");
                continue;
            }
            queue.takeHeld().forEach(this::submit);
        }
    }

    /** Closes all connections, because their watches and reads referred to the old state. The clients reconnect. */
    @Override
    public void stateReplaced() {
        queues.values().stream()
                .filter(queue -> !awaitsTakeOver(queue))
                .toList()
                .forEach(queue -> end(queue, "this peer has installed a snapshot"));
    }

    /**
     * Whether the client asks a starting peer for a session that ZooKeeper opened. Its request waits for a leader as long as any write: in a
     * take-over no other peer serves yet, and a client that is turned away sleeps for up to two seconds.
     */
    private boolean awaitsTakeOver(FifoQueue queue) {
        QueuedRequest head = queue.head();
        if (context.everServed || head == null || !(head.input.request() instanceof FifoRequest.Connect connect)) {
            return false;
        }
        SessionId session = connect.session();
        return session != null && ZooKeeperSessions.keyFor(session, connect.password()) != null;
    }

    @Override
    public void connectionClosed(long connection) {
        FifoQueue queue = queues.remove(connection);
        if (queue != null) {
            queue.end();
            bySession.remove(queue.session(), queue);
            held.remove(queue);
            registrations.connectionClosed(connection);
        }
    }

    /**
     * Stops answering the queue's requests, and asks the host to close the connection. The queue is removed when the
     * host reports that the connection has closed.
     */
    private void end(FifoQueue queue, String reason) {
        if (!queue.isEnded()) {
            queue.end();
            held.remove(queue);
            registrations.connectionClosed(queue.connection);
            events.flush(queue.connection);
            context.output.closeConnection(queue.connection, reason);
        }
    }

    /** Closes the connection and logs why, because the protocol cannot tell the client. */
    private void endAtLimit(FifoQueue queue, String limit, String reason) {
        context.limits.reached(limit, "Closed the connection of a ZooKeeper client: " + reason);
        end(queue, reason);
    }

    int size() {
        return queues.size();
    }

    public int watches() {
        return registrations.size();
    }

    public ServerReply.Overview.WatchStats dataWatches() {
        return registrations.dataWatches();
    }

    public int watchesOf(long connection) {
        return registrations.sizeOf(connection);
    }

    public List<WatchedPath> watchedPaths(long connection, int limit) {
        return registrations.pathsOf(connection, limit);
    }
}
