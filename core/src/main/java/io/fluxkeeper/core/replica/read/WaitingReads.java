package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest.ReadRequest;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.state.StateMachine;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads that wait for this peer to catch up. A read waits first for a minimum zxid, then for its session's earlier
 * writes to be applied, and never past its deadline.
 */
final class WaitingReads {
    static final class WaitingRead {
        final Caller from;
        final ReadRequest request;
        final Zxid atLeast;
        private final long deadlineTick;

        WaitingRead(Caller from, ReadRequest request, Zxid atLeast, long deadlineTick) {
            this.from = from;
            this.request = request;
            this.atLeast = atLeast;
            this.deadlineTick = deadlineTick;
        }
    }

    private final TreeMap<Zxid, Set<WaitingRead>> byZxid = new TreeMap<>();
    private final Map<SessionId, Set<WaitingRead>> bySession = new HashMap<>();
    private final TreeMap<Long, Set<WaitingRead>> byDeadline = new TreeMap<>();
    private final Map<Long, Set<WaitingRead>> byConnection = new HashMap<>();
    private int size;

    int size() {
        return size;
    }

    int sizeOf(long connection) {
        return byConnection.getOrDefault(connection, Set.of()).size();
    }

    /** Drops the connection's reads without a reply. */
    void connectionClosed(long connection) {
        for (WaitingRead read : List.copyOf(byConnection.getOrDefault(connection, Set.of()))) {
            forget(read);
            finish(read, dropped -> {});
        }
    }

    /** The number of reads indexed by zxid or by session; for tests. */
    int indexedCount() {
        return byZxid.values().stream().mapToInt(Set::size).sum()
                + bySession.values().stream().mapToInt(Set::size).sum();
    }

    /**
     * Whether the state is fresh enough for a read. The state must have reached {@code atLeast}, and must include the
     * session's writes up to the cxid in the {@code ReadStamp}.
     */
    static boolean isFresh(StateMachine state, ReadStamp stamp, Zxid atLeast) {
        return state.applied().compareTo(atLeast) >= 0 && isAfterOwnWrites(state, stamp);
    }

    void add(WaitingRead read, StateMachine state) {
        size++;
        byConnection
                .computeIfAbsent(read.from.connection(), connection -> new LinkedHashSet<>())
                .add(read);
        byDeadline
                .computeIfAbsent(read.deadlineTick, tick -> new LinkedHashSet<>())
                .add(read);
        index(read, state);
    }

    /** Passes the reads that the applied zxid now satisfies to {@code ready}. */
    void applied(StateMachine state, Consumer<WaitingRead> ready) {
        while (!byZxid.isEmpty() && byZxid.firstKey().compareTo(state.applied()) <= 0) {
            for (WaitingRead read : byZxid.pollFirstEntry().getValue()) {
                if (isAfterOwnWrites(state, read.request.stamp())) {
                    finish(read, ready);
                } else {
                    index(read, state);
                }
            }
        }
    }

    /** Rechecks the session's reads after one of its writes was applied or the session ended. */
    void executed(SessionId session, StateMachine state, Consumer<WaitingRead> ready) {
        Set<WaitingRead> reads = bySession.remove(session);
        if (reads == null) {
            return;
        }
        for (WaitingRead read : reads) {
            if (isAfterOwnWrites(state, read.request.stamp())) {
                finish(read, ready);
            } else {
                index(read, state);
            }
        }
    }

    /**
     * Rechecks the waiting reads of all sessions. A snapshot may contain the writes that those reads wait for, and
     * {@link #executed} is not called for writes that arrive in a snapshot.
     */
    void stateReplaced(StateMachine state, Consumer<WaitingRead> ready) {
        List.copyOf(bySession.keySet()).forEach(session -> executed(session, state, ready));
    }

    /** Passes the reads that have timed out to {@code late}. */
    void expire(long tick, Consumer<WaitingRead> late) {
        while (!byDeadline.isEmpty() && byDeadline.firstKey() <= tick) {
            for (WaitingRead read : byDeadline.pollFirstEntry().getValue()) {
                forget(read);
                finish(read, late);
            }
        }
    }

    private void index(WaitingRead read, StateMachine state) {
        if (state.applied().compareTo(read.atLeast) < 0) {
            byZxid.computeIfAbsent(read.atLeast, z -> new LinkedHashSet<>()).add(read);
        } else {
            bySession
                    .computeIfAbsent(sessionOf(read), s -> new LinkedHashSet<>())
                    .add(read);
        }
    }

    /** Removes the read from the zxid and session indexes, where it could otherwise stay forever. */
    private void forget(WaitingRead read) {
        Set<WaitingRead> atZxid = byZxid.get(read.atLeast);
        if (atZxid != null && atZxid.remove(read) && atZxid.isEmpty()) {
            byZxid.remove(read.atLeast);
        }
        Set<WaitingRead> ofSession = bySession.get(sessionOf(read));
        if (ofSession != null && ofSession.remove(read) && ofSession.isEmpty()) {
            bySession.remove(sessionOf(read));
        }
    }

    private static SessionId sessionOf(WaitingRead read) {
        SessionId session = read.request.stamp().session();
        return session == null ? SessionId.NONE : session;
    }

    private void finish(WaitingRead read, Consumer<WaitingRead> then) {
        Set<WaitingRead> atDeadline = byDeadline.get(read.deadlineTick);
        if (atDeadline != null && atDeadline.remove(read) && atDeadline.isEmpty()) {
            byDeadline.remove(read.deadlineTick);
        }
        Set<WaitingRead> ofConnection = byConnection.get(read.from.connection());
        if (ofConnection != null && ofConnection.remove(read) && ofConnection.isEmpty()) {
            byConnection.remove(read.from.connection());
        }
        size--;
        then.accept(read);
    }

    private static boolean isAfterOwnWrites(StateMachine state, ReadStamp stamp) {
        @Nullable SessionId session = stamp.session();
        if (session == null || stamp.after() == 0) {
            return true;
        }
        StateMachine.SessionView view = state.session(session);
        return view == null || view.lastCxid() >= stamp.after(); // an ended session has no more writes
    }
}
