package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.state.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of sessions to what fits in their share of the heap. Also prevents a single connection or client
 * address from taking all session slots.
 */
final class SessionBudget {
    /**
     * Reserves the last 1/16 of the session slots: a client address that already holds half of all slots cannot use
     * them. A limit per connection is not enough, because sessions outlive their connections, so a client could
     * reconnect and open more.
     */
    private static final int ADDRESS_RESERVE_DIVISOR = 16;

    private final MemoryBudgets budgets;

    /** The size of the budget from which sessions borrow. */
    private final long treeBytesMax;

    private final LongFunction<List<SessionId>> attachedOn;

    private final Map<Long, Integer> openingByConnection = new HashMap<>();
    private int opening;

    /**
     * Maps each live session to its client's address. Covers only the sessions opened or attached at this peer since
     * the peer started.
     */
    private final Map<SessionId, String> addresses = new HashMap<>();

    private final Map<String, Integer> countByAddress = new HashMap<>();

    /** @param treeBytesMax 0 for no limit, in which case the tree lends nothing */
    SessionBudget(MemoryBudgets budgets, long treeBytesMax, LongFunction<List<SessionId>> attachedOn) {
        this.budgets = budgets;
        this.treeBytesMax = Math.min(treeBytesMax, budgets.tree());
        this.attachedOn = attachedOn;
    }

    /** The bytes that the sessions have borrowed from the tree's budget. */
    long loan(StateMachine state) {
        return budgets.sessionLoan(state.sessionCount() + opening, treeBytesMax, state.treeBytes());
    }

    /**
     * Returns the reason why the client may not open a session, or null if it may. This method does not enforce
     * {@code sessionsMax}; the state machine checks that limit when it applies the request.
     */
    @Nullable String violation(Writer writer, StateMachine state) {
        int sessionsMax = state.settings().sessionsMax();
        long capacity = Math.min(sessionsMax, budgets.sessionsMax(treeBytesMax, state.treeBytes()));
        long used = (long) state.sessionCount() + opening;
        if (used < FairShare.unreserved(capacity) || state.sessionCount() >= sessionsMax) {
            return null;
        }
        String limit = " of " + capacity + " sessions are open (limited by "
                + (capacity < sessionsMax ? "this peer's heap" : "sessionsMax") + ")";
        if (used >= capacity) {
            return capacity == sessionsMax
                    ? null
                    : capacity + limit + ". Close unused sessions, or give every peer a larger heap";
        }
        long held = (long) attachedOn.apply(writer.connection()).size()
                + openingByConnection.getOrDefault(writer.connection(), 0);
        if (!FairShare.admits(capacity, used, held, 1)) {
            return used + limit + ", and the remaining capacity is reserved for connections with few sessions";
        }
        boolean greedyAddress = countByAddress.getOrDefault(writer.address(), 0) >= capacity / 2;
        return greedyAddress && used >= capacity - capacity / ADDRESS_RESERVE_DIVISOR
                ? used + limit + ", and the remaining capacity is reserved for client addresses other than "
                        + writer.address()
                : null;
    }

    /**
     * Counts a pending request to open a session.
     *
     * @param sign 1 when the request is admitted, -1 when it is answered
     */
    void opening(long connection, int sign) {
        opening += sign;
        count(openingByConnection, connection, sign);
    }

    void opened(SessionId session, String address) {
        if (addresses.putIfAbsent(session, address) == null) {
            count(countByAddress, address, 1);
        }
    }

    void ended(SessionId session) {
        String address = addresses.remove(session);
        if (address != null) {
            count(countByAddress, address, -1);
        }
    }

    void stateReplaced(StateMachine state) {
        List.copyOf(addresses.keySet()).stream()
                .filter(session -> state.session(session) == null)
                .forEach(this::ended);
    }

    private static <K> void count(Map<K, Integer> counts, K key, int sign) {
        counts.merge(key, sign, (before, more) -> before + more == 0 ? null : before + more);
    }
}
