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
 * Serves clients that count on the order of their requests: each connection has a {@link Line}. A write is numbered and
 * handed in as soon as it comes, so that pipelines stay full. A read is executed when everything before it is answered:
 * in the very step that executed the write before it. Replies leave from the head alone.
 *
 * <p>Such clients know no "not now": a write that finds no room is handed in again, in order and under its number, with
 * each tick. A connection that cannot be served any more is closed, and its client goes to the next peer.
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

    /** With writes to submit again. */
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

    // A request comes.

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

    /** Sends the events that no reply has followed; the last step of a drain that can execute transactions. */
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
                hold(place); // behind those before it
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

    /** Whether its session is still attached here; then its client has been heard of. */
    private boolean goesOn(Line line) {
        if (isOpen(line) && !front.hears(line.connection, line.session())) {
            end(line, "its session is not attached here");
        }
        return !line.isOver();
    }

    // It goes to the log, and again if there was no room for it.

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

    // Its answer comes from there.

    private void answered(Place place, ServerReply reply) {
        Line line = place.line;
        if (line.isOver() || place.answer != null) {
            return; // a copy of it was answered before
        }
        ErrorCode refused = reply instanceof Refused why ? why.code() : null;
        if (refused != null && isForNow(refused, line)) {
            hold(place);
        } else if (refused != null && isOfThisPeer(refused)) {
            end(line, "this peer cannot serve it: " + refused);
        } else if (place.input.request() instanceof LineRequest.Heartbeat) {
            reply(place, reply);
        } else {
            place.answer = reply;
            advance(line);
        }
    }

    /** Refusals that take no number: the same write may be submitted again. */
    private boolean isForNow(ErrorCode code, Line line) {
        return switch (code) {
            case TOO_BUSY, DISK_FULL, GAP, WINDOW_FULL -> true;
            case SESSION_MOVED -> line.isConnected() && front.isAttached(line.connection, line.session());
            default -> false;
        };
    }

    /** Refusals that ZooKeeper's protocol has no word for: there the connection ends, and the client goes elsewhere. */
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

    // Whoever is at the head is answered.

    private void advance(Line line) {
        Place head = line.head();
        while (head != null && isAnswered(head)) {
            leave(head);
            head = line.head();
        }
    }

    /** What does not go to the log is answered here and now, if there is room for the answer. */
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
                end(line, "its client comes from another service, or from before this one was restored");
                return;
            }
            bySession.put(line.session(), line);
        }
        room.answered(line.connection, answer);
        reply(head, answer);
    }

    /** Its client has seen what comes later than its own attachment: it cannot have seen it here. */
    private static boolean isOfAnotherHistory(Place place, ServerReply.SessionOpened opened) {
        return place.input.request() instanceof LineRequest.Connect connect
                && !opened.zxid().isAfter(connect.seen());
    }

    // The world around changes.

    /** A transaction was applied; before any reply that could show it. */
    void applied(List<Change> changes) {
        registrations.applied(changes, context.state.tree(), context.state.changes());
    }

    /** The same transaction has been answered by now: whoever loses a session it did not close, loses its connection. */
    void executed(Applied applied) {
        SessionId ended = applied.ended();
        Line line = ended == null ? null : bySession.remove(ended);
        if (line != null && !line.hasClosed()) {
            end(line, "session " + ended + " is over");
        }
    }

    /** Submits again what there was no room for, and gives up connections that have waited for too long. */
    @Override
    public void tick() {
        if (!context.mayRead()) {
            endAll("this peer is not part of a quorum");
        }
        for (Line line : new ArrayList<>(held)) {
            held.remove(line);
            if (line.triesInVain() >= context.config.bounds().readWaitTicks()) {
                end(line, "the leader has had no room for its writes for too long");
                continue;
            }
            for (Place place : line.takeHeld()) {
                if (line.isHeld()) {
                    hold(place); // the one before it found no room: it keeps its place behind that
                } else if (!line.isOver()) {
                    ((LineRequest.Logged) place.input.request()).submittedBy(this, place); // others are never held
                }
            }
        }
    }

    /** What was registered and read here was of another state: clients find out at the next peer, or here again. */
    @Override
    public void stateReplaced() {
        endAll("this peer took over another state");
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

    /** Nothing is answered any more; the host closes the connection and says so. */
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
