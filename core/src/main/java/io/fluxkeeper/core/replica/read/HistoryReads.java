package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.watch.ChangeLog;
import io.fluxkeeper.core.watch.HistoryScan;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Schedules history reads. The replica starts at most one {@link HistoryScan} per batch and loads one range of change
 * log blocks at a time, regardless of how many reads are waiting. Connections take turns. {@link ReadProcessor} limits
 * the number of waiting reads.
 */
final class HistoryReads {
    private record Pending(Caller from, ClientRequest.GetHistory request) {}

    private final ReplicaContext context;
    private final ResponseBudget responseBudget;
    private final ChangeLogReads store;
    private final Map<Long, ArrayDeque<Pending>> byConnection = new HashMap<>();

    /** The connections whose oldest history read is ready to run, in the order in which they will be served. */
    private final Set<Long> ready = new LinkedHashSet<>();

    private boolean loading;
    private int size;

    HistoryReads(ReplicaContext context, ResponseBudget responseBudget, ChangeLogReads store) {
        this.context = context;
        this.responseBudget = responseBudget;
        this.store = store;
    }

    int size() {
        return size;
    }

    int sizeOf(long connection) {
        ArrayDeque<Pending> queue = byConnection.get(connection);
        return queue == null ? 0 : queue.size();
    }

    void add(Caller from, ClientRequest.GetHistory request) {
        ArrayDeque<Pending> queue = byConnection.computeIfAbsent(from.connection(), first -> new ArrayDeque<>());
        if (queue.isEmpty()) {
            ready.add(from.connection());
        }
        queue.add(new Pending(from, request));
        size++;
    }

    void connectionClosed(long connection) {
        size -= sizeOf(connection);
        byConnection.remove(connection);
        ready.remove(connection);
    }

    boolean hasMoreToDo() {
        return !loading && !ready.isEmpty();
    }

    void serveNext() {
        if (hasMoreToDo()) {
            long connection = ready.iterator().next();
            ready.remove(connection);
            serve(connection, null, Map.of());
        }
    }

    /**
     * Runs the connection's oldest history read, loading change log blocks from the store if necessary.
     *
     * @param loadedKey the key of the block that {@code rows} were loaded for; null if nothing has been loaded
     */
    private void serve(long connection, @Nullable String loadedKey, Map<String, byte[]> rows) {
        ArrayDeque<Pending> queue = byConnection.get(connection);
        if (queue == null) {
            return; // the connection closed during the load
        }
        if (!responseBudget.hasCapacityFor(connection)) {
            responseBudget.await(connection, () -> ready.add(connection));
            return;
        }
        Pending read = queue.element();
        Refused rejection = check(read);
        if (rejection != null) {
            answerFirst(queue, rejection);
            return;
        }
        StateMachine state = context.state;
        HistoryScan scan = new HistoryScan(
                state.changes(),
                state.tree(),
                state.applied(),
                read.request(),
                read.from().identities(),
                state.enforcesAcls(),
                context.config.bounds().replyBytesMax());
        HistoryScan.BlockRange missing = scan.run(rows);
        if (missing != null && loadedKey == null) {
            load(connection, missing);
        } else if (missing != null && missing.lastKey().equals(loadedKey)) {
            answerFirst(
                    queue,
                    Refused.of(
                            state.applied(),
                            ErrorCode.NOT_SERVING,
                            "this peer currently cannot read its change log; try another peer"));
        } else {
            answerFirst(queue, scan.page());
        }
    }

    private void load(long connection, HistoryScan.BlockRange range) {
        ChangeLog log = context.state.changes();
        loading = true;
        store.read(range.firstKey(), range.bytes(), rows -> {
            loading = false;
            if (context.state.changes() == log) {
                serve(connection, range.lastKey(), rows);
            } else {
                // A snapshot replaced the change log during the load, so discard the loaded rows and start again.
                serve(connection, null, Map.of());
            }
        });
    }

    /**
     * Returns why the read is rejected; null if it may proceed. This check runs before every scan, because the ACL may
     * have changed while the read was waiting.
     */
    private @Nullable Refused check(Pending read) {
        Zxid applied = context.state.applied();
        if (!context.mayRead(read.from().connection())) {
            return Refused.of(applied, ErrorCode.NOT_SERVING, ReadProcessor.NOT_SERVING);
        }
        Zxid at = read.request().at();
        if (at != null && at.isAfter(applied)) {
            return Refused.of(
                    applied,
                    ErrorCode.BAD_ARGUMENTS,
                    "zxid " + at + " is in the future: the last applied zxid is " + applied);
        }
        return context.state.read(read.request(), 0, read.from().identities()) instanceof Refused denied
                ? denied
                : null;
    }

    private void answerFirst(ArrayDeque<Pending> queue, ServerReply reply) {
        Caller from = queue.remove().from();
        size--;
        if (queue.isEmpty()) {
            byConnection.remove(from.connection());
        } else {
            ready.add(from.connection());
        }
        responseBudget.charge(from.connection(), reply);
        context.output.answer(from, reply);
    }
}
