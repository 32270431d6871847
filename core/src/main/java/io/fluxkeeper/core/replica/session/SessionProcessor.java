package io.fluxkeeper.core.replica.session;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.Refusals;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.Touches;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.TouchesCounted;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.read.ReadProcessor;
import io.fluxkeeper.core.replica.sequencer.LeaderSequencer;
import io.fluxkeeper.core.replica.session.Attachments.Attachment;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles heartbeats and session expiry. A heartbeat is answered only after the leader has <em>counted</em> it (renewed
 * the session) and a quorum has then confirmed the leadership. The confirmation proves that any later leader takes over
 * after the renewal, and a new leader restarts every session's full timeout. The client therefore never considers its
 * session alive for longer than the ensemble does.
 *
 * <p>The leader may already have proposed the session's expiry when the heartbeat arrives. The response therefore waits
 * until this peer has applied everything that the leader had logged when it counted the heartbeat. The response then
 * says whether the session is alive.
 */
public final class SessionProcessor implements ReplicaProcessor {
    /**
     * A heartbeat that has not been answered yet.
     *
     * @param sequence the sequence number of the {@code Touches} message that reports the heartbeat; 0 until that
     *     message is sent
     */
    private record Heartbeat(ReplyHandle handle, SessionId session, long sequence, long takenAtTick) {
        Heartbeat with(long newSequence) {
            return new Heartbeat(handle, session, newSequence, takenAtTick);
        }
    }

    /**
     * A heartbeat whose session the leader has renewed.
     *
     * @param upTo the zxid that this peer must apply before it answers the heartbeat
     */
    private record Counted(Heartbeat heartbeat, Zxid upTo) {}

    private final ReplicaContext context;
    private final Attachments attachments;
    private final LeaderSequencer sequencer;
    private final ReadProcessor reads;
    private final SessionExpiry expiry = new SessionExpiry();
    /**
     * Heartbeats whose sessions the leader has not renewed yet, in arrival order. Bounded by the limit on outstanding
     * requests.
     */
    private ArrayDeque<Heartbeat> heartbeats = new ArrayDeque<>();

    /** Heartbeats whose sessions the leader has renewed. All are older than those in {@link #heartbeats}. */
    private final ArrayDeque<Counted> counted = new ArrayDeque<>();

    private long lastSequence;

    /** Whether a tick has passed since the last check for expired sessions. */
    private boolean ticked;

    private long expired;

    public SessionProcessor(
            ReplicaContext context, Attachments attachments, LeaderSequencer sequencer, ReadProcessor reads) {
        this.context = context;
        this.attachments = attachments;
        this.sequencer = sequencer;
        this.reads = reads;
    }

    /** Marks a session as active. Called for every request of an attached session. */
    public void touch(Attachment attachment) {
        if (context.isLeading()) {
            expiry.touch(attachment.session, context.tick);
        } else {
            attachments.touch(attachment, context.tick);
        }
    }

    /** Marks all sessions of a connection as active. */
    public void touchAll(long connection) {
        for (SessionId session : attachments.on(connection)) {
            touch(Objects.requireNonNull(attachments.find(session)));
        }
    }

    public void heartbeat(ReplyHandle handle, SessionId session) {
        long sequence = context.isLeading() ? ++lastSequence : 0;
        heartbeats.add(new Heartbeat(handle, session, sequence, context.tick));
        if (sequence != 0) {
            confirmLocalHeartbeat(sequence);
        }
    }

    /** On a follower: reports the active sessions to the leader. */
    @Override
    public void tick() {
        ticked = true;
        if (context.isFollowing()) {
            Set<SessionId> touched = attachments.takeTouched();
            if (!touched.isEmpty() || !heartbeats.isEmpty()) {
                lastSequence++;
                context.sendToLeader(new Touches(context.status.epoch(), lastSequence, new ArrayList<>(touched)));
                stampHeartbeats();
            }
        }
        rejectLateHeartbeats();
    }

    /**
     * On the leader: checks for expired sessions. The check runs at the end of the batch rather than in {@link #tick},
     * because a later input in the same batch may still renew a session.
     */
    @Override
    public void endOfBatch() {
        if (ticked && context.isLeading()) {
            expire();
        }
        ticked = false;
    }

    /** On the leader: renews the sessions that a follower reports as active. */
    public void touched(PeerId from, long link, Touches touches) {
        for (SessionId session : touches.sessions()) {
            expiry.touch(session, context.tick);
        }
        TouchesCounted counted =
                new TouchesCounted(context.status.epoch(), touches.sequence(), context.broadcast.lastLogged());
        reads.whenLeadershipConfirmed(() -> context.output.send(from, link, counted));
    }

    /** On the leader: answers a local client's heartbeat once a quorum has confirmed the leadership. */
    private void confirmLocalHeartbeat(long sequence) {
        Zxid upTo = context.broadcast.lastLogged();
        reads.whenLeadershipConfirmed(() -> counted(sequence, upTo));
    }

    /**
     * Notes that the leader has renewed the sessions of all heartbeats up to {@code sequence}.
     *
     * @param upTo the end of the leader's log at that time
     */
    public void counted(long sequence, Zxid upTo) {
        while (!heartbeats.isEmpty()
                && heartbeats.peek().sequence() != 0
                && heartbeats.peek().sequence() <= sequence) {
            counted.add(new Counted(heartbeats.poll(), upTo));
        }
        answerCounted();
    }

    private void answerCounted() {
        Zxid applied = context.state.applied();
        while (!counted.isEmpty() && !counted.peek().upTo().isAfter(applied)) {
            Heartbeat heartbeat = counted.poll().heartbeat();
            boolean sessionEnded = context.state.session(heartbeat.session()) == null;
            ServerReply reply = sessionEnded
                    ? Refusals.sessionExpired(applied, heartbeat.session())
                    : new ServerReply.HeartbeatCounted(applied);
            context.output.reply(heartbeat.handle(), reply);
        }
    }

    /** A new leader restarts the full timeout of every session. */
    @Override
    public void leaderFound() {
        if (!context.isLeading()) {
            return;
        }
        expiry.clear();
        for (StateMachine.SessionView session : context.state.sessions()) {
            expiry.start(session.id(), ticks(session.timeoutMillis()), context.tick);
        }
        if (!heartbeats.isEmpty()) {
            long sequence = ++lastSequence;
            stampHeartbeats();
            confirmLocalHeartbeat(sequence);
        }
    }

    /**
     * Prepares to report to the next leader: queues all unanswered heartbeats to be sent again, and marks every
     * attached session as active.
     */
    @Override
    public void leaderLost() {
        expiry.clear();
        ArrayDeque<Heartbeat> again = new ArrayDeque<>();
        counted.forEach(each -> again.add(each.heartbeat().with(0)));
        counted.clear();
        heartbeats.forEach(heartbeat -> again.add(heartbeat.with(0)));
        heartbeats = again;
        for (Attachment attachment : attachments.all()) {
            attachments.touch(attachment, context.tick);
        }
    }

    /** How many sessions have expired since this peer started. */
    public long expired() {
        return expired;
    }

    /** Updates attachments and expiry timers after a transaction is applied. */
    public void executed(Applied applied) {
        SessionId attached = applied.attached();
        if (attached != null) {
            attached(attached, applied);
        }
        SessionId ended = applied.ended();
        if (ended != null) {
            attachments.detach(ended);
            expiry.end(ended);
            sequencer.sessionEnded(ended);
            if (applied.transaction() != null && applied.transaction().body() instanceof Transaction.ExpireSession) {
                expired(
                        ended,
                        applied.transaction().origin().peer(),
                        applied.reply().zxid());
            }
        }
        answerCounted();
    }

    /** After a snapshot is installed, detaches the sessions that have moved or ended in the meantime. */
    @Override
    public void stateReplaced() {
        for (Attachment attachment : attachments.all()) {
            StateMachine.SessionView session = context.state.session(attachment.session);
            if (session == null || session.generation() != attachment.generation) {
                moved(attachment.session);
            }
        }
        answerCounted();
    }

    private void expired(SessionId session, PeerId leader, Zxid zxid) {
        expired++;
        if (leader.equals(context.config.ensemble().self())) {
            context.output.sessionExpired(session, zxid);
        }
    }

    private void attached(SessionId session, Applied applied) {
        StateMachine.SessionView view = context.state.session(session);
        if (view != null && context.isLeading()) {
            expiry.start(session, ticks(view.timeoutMillis()), context.tick);
        }
        Attachment here = attachments.find(session);
        if (here == null || applied.transaction() == null) {
            return;
        }
        Transaction.Origin origin = applied.transaction().origin();
        boolean ours = origin.peer().equals(context.config.ensemble().self())
                && origin.incarnation() == context.config.incarnation();
        if (!ours) {
            moved(session);
        } else if (here.generation != applied.reply().zxid().value()) {
            // This peer resubmitted an open or attach request, and both attempts were applied. The session stays on the
            // same connection, but takes the generation of the second attempt.
            attachments.attach(session, here.connection, applied.reply().zxid().value());
        }
    }

    private void moved(SessionId session) {
        Long connection = attachments.detach(session);
        if (connection != null) {
            context.output.closeConnection(connection, "session " + session + " has moved to another connection");
        }
    }

    private void expire() {
        if (!sequencer.isOpen(context.state)) {
            return;
        }
        for (SessionId session : expiry.due(context.tick, context.broadcast.quorumHeardTick())) {
            StateMachine.SessionView view = context.state.session(session);
            if (view != null) {
                if (proposeExpiry(view) == null) {
                    return; // too many proposals in flight; retry on the next tick
                }
                expiry.touch(session, context.tick);
            }
        }
    }

    private @Nullable Zxid proposeExpiry(StateMachine.SessionView session) {
        Transaction.Origin origin = context.ownOrigin();
        EncodedTransaction end =
                EncodedTransaction.of(origin, new Transaction.ExpireSession(session.id(), session.generation()));
        return sequencer.propose(end, context.nowMillis, context.state, context.effects);
    }

    private void stampHeartbeats() {
        ArrayDeque<Heartbeat> stamped = new ArrayDeque<>();
        for (Heartbeat heartbeat : heartbeats) {
            stamped.add(heartbeat.sequence() != 0 ? heartbeat : heartbeat.with(lastSequence));
        }
        heartbeats = stamped;
    }

    /** Rejects heartbeats that were not confirmed in time, so that their clients try another peer. */
    private void rejectLateHeartbeats() {
        long before = context.tick - context.leaderWaitTicks();
        while (!counted.isEmpty() && counted.peek().heartbeat().takenAtTick() <= before) {
            rejectLate(counted.poll().heartbeat());
        }
        while (!heartbeats.isEmpty() && heartbeats.peek().takenAtTick() <= before) {
            rejectLate(heartbeats.poll());
        }
    }

    private void rejectLate(Heartbeat heartbeat) {
        context.output.reply(
                heartbeat.handle(),
                Refused.of(
                        context.state.applied(),
                        ErrorCode.NOT_SERVING,
                        "this peer cannot reach a leader; try another peer"));
    }

    private long ticks(int millis) {
        return Math.max(1, (millis + context.config.tickMillis() - 1L) / context.config.tickMillis());
    }
}
