package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.Line.Place;
import io.fluxkeeper.core.replica.contract.LineRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.Standing;
import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.core.watch.PendingEvents;
import io.fluxkeeper.core.watch.Registrations;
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
 * Serves ZooKeeper clients, which rely on FIFO order; each connection has a {@link Line}. A write gets its cxid and is
 * submitted on arrival, which keeps the pipeline full. A read runs once all earlier requests are answered, in the same
 * step that applied the preceding write. Replies are sent only from the head of the queue.
 *
 * <p>ZooKeeper's protocol has no "try again later" error. A write that meets back-pressure is therefore resubmitted on
 * every tick, in order and with the same cxid. A connection that can no longer be served is closed, and its client
 * moves to another peer.
 */
final class LineDesk implements Desk, LineRequest.Handler<Place>, LineRequest.Submitter<Place> {
    private final ReplicaContext context;
    private final FrontDesk front;
    private final AnswerRoom room;
    private final Function<List<Identity>, ServerReply> status;
    private final Registrations registrations;
    private final PendingEvents events;
    private final WatchBudget watchBudget;
    private final LineAnswers answers;
    private final Map<Long, Line> lines = new HashMap<>();
    private final Map<SessionId, Line> bySession = new HashMap<>();

    /** The queues that have writes to resubmit. */
    private final Set<Line> held = new LinkedHashSet<>();

    LineDesk(
            ReplicaContext context,
            FrontDesk front,
            AnswerRoom room,
            Function<List<Identity>, ServerReply> status,
            WatchBudget watchBudget,
            BiConsumer<Long, EventBatch.Selection> eventOutput) {
        this.context = context;
        this.front = front;
        this.room = room;
        this.status = status;
        this.watchBudget = watchBudget;
        this.events = new PendingEvents(eventOutput);
        this.registrations = new Registrations(events, new EventAccess(), watchBudget);
        this.answers = new LineAnswers(context, registrations, watchBudget);
    }

    // Incoming requests.

    void requested(ReplicaInput.InLine input) {
        Line line = lines.computeIfAbsent(input.connection(), connection -> new Line(connection, this::answered));
        if (!line.isOver()) {
            line.who = input.identities();
            LineRequest request = input.request().knownTo(context.state.semanticsVersion());
            request.handledBy(this, line.place(request == input.request() ? input : input.with(request)));
        }
    }

    /** Checks ACLs for the receivers of events. */
    private final class EventAccess implements Registrations.Readers {
        @Override
        public boolean mayRead(long connection, String path, List<Acl> acl) {
            List<Identity> who = identitiesOf(connection);
            if (AccessRules.allow(acl, Acl.READ, who)) {
                return true;
            }
            boolean onTrial = AccessRules.allow(acl, Acl.READ, who, enforcesAcls());
            if (onTrial) {
                context.accessTrial.shown(path, who);
            }
            return onTrial;
        }

        @Override
        public Predicate<List<Acl>> permissions(long connection, boolean enforced) {
            List<Identity> who = identitiesOf(connection);
            return acl -> AccessRules.allow(acl, Acl.READ, who, enforced);
        }

        @Override
        public boolean enforcesAcls() {
            return context.state.enforcesAcls();
        }

        @Override
        public void wouldHide(long connection, String path) {
            context.accessTrial.shown(path, identitiesOf(connection));
        }

        private List<Identity> identitiesOf(long connection) {
            Line line = lines.get(connection);
            return line == null ? List.of() : Standing.of(line.who, context.state.tree());
        }
    }

    /** Events come before any reply that could show their changes. */
    private void reply(Place place, ServerReply reply) {
        events.flush(place.line.connection);
        context.output.replyInLine(place.line.connection, place.input.handle(), reply, context.state.applied());
    }

    /** Sends the events that no reply has flushed. Call after the last step of a batch that can apply transactions. */
    void flushEvents() {
        events.flushAll();
    }

    @Override
    public void onStatus(Place place, LineRequest.Status request) {
        reply(place, status.apply(place.input.identities()));
    }

    @Override
    public void onHeartbeat(Place place, LineRequest.Heartbeat request) {
        if (goesOn(place.line)) {
            front.heartbeat(place, place.line.session());
        }
    }

    @Override
    public void onConnect(Place place, LineRequest.Connect request) {
        if (isOpen(place.line)) {
            place.line.add(place);
            open(place, request);
        }
    }

    @Override
    public void onLogged(Place place, LineRequest.Logged request) {
        Line line = place.line;
        if (goesOn(line)) {
            line.add(place);
            if (line.isHeld()) {
                hold(place); // must not overtake the writes that are already held
            } else {
                request.submittedBy(this, place);
            }
        }
    }

    @Override
    public void onInTurn(Place place, LineRequest.InTurn request) {
        if (goesOn(place.line)) {
            place.line.add(place);
            advance(place.line);
        }
    }

    private boolean isOpen(Line line) {
        if (context.shuttingDown) {
            end(line, FrontDesk.SHUTTING_DOWN);
        }
        return !line.isOver();
    }

    /** Whether the queue's session is still attached here. If so, marks it as active; if not, closes the connection. */
    private boolean goesOn(Line line) {
        if (isOpen(line) && !front.hears(line.connection, line.session())) {
            end(line, "the session is not attached to this connection");
        }
        return !line.isOver();
    }

    // Submission to the log, including retries.

    @Override
    public void open(Place place, LineRequest.Connect connect) {
        SessionId session = connect.session();
        EnsembleSettings settings = context.state.settings();
        int timeoutMillis = Math.max(
                settings.zooKeeperTimeoutMillisMin(),
                Math.min(settings.zooKeeperTimeoutMillisMax(), connect.timeoutMillis()));
        byte[] password = session == null ? null : connect.password();
        front.open(place, new ClientRequest.OpenSession(timeoutMillis, session, password, null), connect.password());
    }

    @Override
    public void write(Place place, LineRequest.Write write) {
        front.write(place, place.line.stamp(place), write.multi(), write.operations());
    }

    @Override
    public void close(Place place, LineRequest.Close close) {
        front.close(place, place.line.stamp(place));
    }

    // Replies from the log.

    private void answered(Place place, ServerReply reply) {
        Line line = place.line;
        if (line.isOver() || place.answer != null) {
            return; // an earlier copy of this request was already answered
        }
        ErrorCode refused = reply instanceof Refused why ? why.code() : null;
        if (refused != null && isForNow(refused, line)) {
            hold(place);
        } else if (refused != null && isOfThisPeer(refused)) {
            end(line, "this peer cannot serve the request: " + refused);
        } else if (place.input.request() instanceof LineRequest.Heartbeat) {
            reply(place, reply);
        } else {
            place.answer = reply;
            advance(line);
        }
    }

    /** Whether the rejection is temporary and consumed no cxid, so that the same write may be resubmitted. */
    private boolean isForNow(ErrorCode code, Line line) {
        return switch (code) {
            case TOO_BUSY, DISK_FULL, GAP, WINDOW_FULL -> true;
            case SESSION_MOVED -> line.isConnected() && front.isAttached(line.connection, line.session());
            default -> false;
        };
    }

    /**
     * Whether the error has no ZooKeeper equivalent. The connection is then closed, and the client tries another peer.
     */
    private static boolean isOfThisPeer(ErrorCode code) {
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

    private void hold(Place place) {
        place.line.hold(place);
        held.add(place.line);
    }

    // Answering from the head of the queue.

    private void advance(Line line) {
        Place head = line.head();
        while (head != null && isAnswered(head)) {
            leave(head);
            head = line.head();
        }
    }

    /** Whether the request has its reply. Answers a local request now if the response budget allows. */
    private boolean isAnswered(Place head) {
        if (head.answer == null && head.input.request() instanceof LineRequest.InTurn request) {
            answer(head, request);
        }
        return head.answer != null;
    }

    private void answer(Place head, LineRequest.InTurn request) {
        Line line = head.line;
        if (!context.mayRead()) {
            end(line, "this peer is not part of a quorum");
        } else if (!room.isFor(line.connection) && request.mayBeLarge(read -> room.mustWait(line.connection, read))) {
            awaitRoom(line);
        } else {
            head.answer = request.answeredBy(answers, line);
            if (head.answer == null) {
                end(line, watchBudget.exhaustedMessage());
            }
        }
    }

    private void awaitRoom(Line line) {
        if (!line.awaitsRoom) {
            line.awaitsRoom = true;
            room.await(line.connection, () -> {
                line.awaitsRoom = false;
                advance(line);
            });
        }
    }

    private void leave(Place head) {
        Line line = head.line;
        ServerReply answer = line.leave();
        if (answer instanceof ServerReply.SessionOpened opened) {
            if (isOfAnotherHistory(head, opened)) {
                end(line, "the client has seen a newer zxid, from another ensemble or from before a restore");
                return;
            }
            bySession.put(line.session(), line);
        }
        room.answered(line.connection, answer);
        reply(head, answer);
    }

    /** Whether the client has seen a zxid at or after its own attachment, which must come from a different history. */
    private static boolean isOfAnotherHistory(Place place, ServerReply.SessionOpened opened) {
        return place.input.request() instanceof LineRequest.Connect connect
                && !opened.zxid().isAfter(connect.seen());
    }

    // Notifications from the replica.

    /** Fires the watches for an applied transaction. Call before any reply that could reveal the changes. */
    void applied(List<Change> changes) {
        registrations.applied(changes, context.state.tree(), context.state.changes());
    }

    /**
     * Called after the transaction's reply. Closes the connection of a session that ended without its client closing
     * it.
     */
    void executed(Applied applied) {
        SessionId ended = applied.ended();
        Line line = ended == null ? null : bySession.remove(ended);
        if (line != null && !line.hasClosed()) {
            end(line, "session " + ended + " has ended");
        }
    }

    /** Resubmits held writes, and closes connections that have waited too long. */
    @Override
    public void tick() {
        if (!context.mayRead()) {
            endAll("this peer is not part of a quorum");
        }
        for (Line line : new ArrayList<>(held)) {
            held.remove(line);
            if (line.triesInVain() >= context.config.bounds().readWaitTicks()) {
                end(line, "timed out waiting for the leader to accept this connection's writes");
                continue;
            }
            for (Place place : line.takeHeld()) {
                if (line.isHeld()) {
                    hold(place); // the previous write was held again; keep the order
                } else if (!line.isOver()) {
                    ((LineRequest.Logged) place.input.request()).submittedBy(this, place); // only these are held
                }
            }
        }
    }

    /** Watches and reads referred to the old state, so all clients must reconnect, here or to another peer. */
    @Override
    public void stateReplaced() {
        endAll("this peer has installed a snapshot");
    }

    @Override
    public void connectionClosed(long connection) {
        Line line = lines.remove(connection);
        if (line != null) {
            line.end();
            bySession.remove(line.session(), line);
            held.remove(line);
            registrations.connectionClosed(connection);
        }
    }

    private void endAll(String reason) {
        if (!lines.isEmpty()) {
            List.copyOf(lines.values()).forEach(line -> end(line, reason));
        }
    }

    /** Stops answering. The host closes the connection and then reports the close. */
    private void end(Line line, String reason) {
        if (!line.isOver()) {
            line.end();
            held.remove(line);
            registrations.connectionClosed(line.connection);
            events.flush(line.connection);
            context.output.closeConnection(line.connection, reason);
        }
    }

    int size() {
        return lines.size();
    }

    int watches() {
        return registrations.size();
    }

    int watchesOf(long connection) {
        return registrations.sizeOf(connection);
    }
}
