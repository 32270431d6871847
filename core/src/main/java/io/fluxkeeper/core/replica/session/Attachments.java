package io.fluxkeeper.core.replica.session;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Maps sessions to this peer's connections, and tracks which sessions were active since the last report to the leader.
 * This mapping is not replicated. A session is attached at the peer that received the client's latest successful
 * request to open or attach the session.
 */
public final class Attachments {
    /** A session attached at this peer. */
    public static final class Attachment {
        final SessionId session;
        public final long connection;

        /** The zxid of the log entry that attached the session. */
        public final long generation;

        private long touchedAtTick = -1;

        Attachment(SessionId session, long connection, long generation) {
            this.session = session;
            this.connection = connection;
            this.generation = generation;
        }
    }

    private final Map<SessionId, Attachment> bySession = new HashMap<>();
    private final Map<Long, Set<SessionId>> byConnection = new HashMap<>();
    private TreeSet<SessionId> touched = new TreeSet<>();

    public int size() {
        return bySession.size();
    }

    /**
     * Attaches the session to the connection.
     *
     * @return the session's previous connection, if it had a different one; otherwise null
     */
    public @Nullable Long attach(SessionId session, long connection, long generation) {
        Attachment before = bySession.put(session, new Attachment(session, connection, generation));
        Invariant.check(
                before == null || before.generation <= generation,
                "cannot attach session %s with generation %s: it is already attached with a newer generation",
                session,
                generation);
        byConnection.computeIfAbsent(connection, c -> new LinkedHashSet<>()).add(session);
        if (before == null || before.connection == connection) {
            return null;
        }
        forget(before);
        return before.connection;
    }

    /** Detaches the session and returns its connection; null if the session was not attached here. */
    @Nullable Long detach(SessionId session) {
        Attachment before = bySession.remove(session);
        if (before == null) {
            return null;
        }
        forget(before);
        return before.connection;
    }

    public void connectionClosed(long connection) {
        Set<SessionId> sessions = byConnection.remove(connection);
        if (sessions != null) {
            sessions.forEach(bySession::remove);
        }
    }

    public @Nullable Attachment find(SessionId session) {
        return bySession.get(session);
    }

    /** Returns the sessions that are attached to the given connection. */
    public List<SessionId> on(long connection) {
        return List.copyOf(byConnection.getOrDefault(connection, Set.of()));
    }

    /** The connections that have at least one session. */
    public Set<Long> connections() {
        return Collections.unmodifiableSet(byConnection.keySet());
    }

    Iterable<Attachment> all() {
        return new ArrayList<>(bySession.values());
    }

    /** Marks the session as active. Repeated calls in the same tick are almost free. */
    void touch(Attachment attachment, long tick) {
        if (attachment.touchedAtTick != tick) {
            attachment.touchedAtTick = tick;
            touched.add(attachment.session);
        }
    }

    /** Returns the sessions that were active since the last call, in id order. */
    Set<SessionId> takeTouched() {
        Set<SessionId> taken = touched;
        touched = new TreeSet<>();
        return taken;
    }

    private void forget(Attachment attachment) {
        Set<SessionId> sessionsOnConnection = byConnection.get(attachment.connection);
        if (sessionsOnConnection != null
                && sessionsOnConnection.remove(attachment.session)
                && sessionsOnConnection.isEmpty()) {
            byConnection.remove(attachment.connection);
        }
    }

    /** Returns the session's attachment if it is on that connection; otherwise null. */
    public @Nullable Attachment findOn(SessionId session, long connection) {
        Attachment attachment = find(session);
        return attachment != null && attachment.connection == connection ? attachment : null;
    }
}
