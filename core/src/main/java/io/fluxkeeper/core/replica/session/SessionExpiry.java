package io.fluxkeeper.core.replica.session;

import io.fluxkeeper.core.SessionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The leader's timers for session expiry. They are not persisted: a new leader restarts every session's full timeout.
 * Deadlines are bucketed by tick and rechecked lazily, so renewing a session costs one map lookup.
 */
final class SessionExpiry {
    private static final class Lease {
        long timeoutTicks;

        /**
         * The tick at which the current timeout started. Activity in the session restarts the timeout, and so does a
         * proposal to expire the session.
         */
        long beganAtTick;

        Lease(long timeoutTicks, long beganAtTick) {
            this.timeoutTicks = timeoutTicks;
            this.beganAtTick = beganAtTick;
        }

        long deadline() {
            return beganAtTick + timeoutTicks;
        }
    }

    private final Map<SessionId, Lease> leases = new HashMap<>();
    private final TreeMap<Long, Set<SessionId>> byDeadline = new TreeMap<>();

    void clear() {
        leases.clear();
        byDeadline.clear();
    }

    /** Starts a session's timer when the session is opened or reattached, or the leader changes. */
    void start(SessionId session, long timeoutTicks, long tick) {
        Lease lease = leases.get(session);
        if (lease == null) {
            leases.put(session, new Lease(timeoutTicks, tick));
            schedule(session, tick + timeoutTicks);
        } else {
            // The session stays queued under its old deadline. When that deadline passes, due() reschedules it.
            lease.timeoutTicks = timeoutTicks;
            lease.beganAtTick = tick;
        }
    }

    void end(SessionId session) {
        leases.remove(session);
    }

    /** Restarts the session's timeout, because the session was active or its expiry was proposed. */
    void touch(SessionId session, long tick) {
        Lease lease = leases.get(session);
        if (lease != null) {
            lease.beganAtTick = tick;
        }
    }

    /**
     * Returns the sessions whose deadline passed before {@code heardTick}, earliest first. An overdue session is
     * returned on every tick. After proposing its expiry, call {@link #touch} to restart its timer, so that the expiry
     * is retried only if the session still exists one timeout later.
     *
     * @param heardTick the tick up to which the leader has heard from a quorum. The leader does not know which sessions
     *     were active after that tick
     */
    List<SessionId> due(long tick, long heardTick) {
        List<SessionId> due = new ArrayList<>();
        while (!byDeadline.isEmpty() && byDeadline.firstKey() < Math.min(tick, heardTick)) {
            for (SessionId session : byDeadline.pollFirstEntry().getValue()) {
                Lease lease = leases.get(session);
                if (lease == null) {
                    continue; // the session has ended
                }
                boolean isDue = lease.deadline() < Math.min(tick, heardTick);
                if (isDue) {
                    due.add(session);
                }
                schedule(session, isDue ? tick : lease.deadline());
            }
        }
        return due;
    }

    private void schedule(SessionId session, long deadline) {
        byDeadline.computeIfAbsent(deadline, d -> new LinkedHashSet<>()).add(session);
    }
}
