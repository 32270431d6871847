package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.watch.ChangeLog;
import io.fluxkeeper.core.watch.HistoryScan;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Schedules history reads. The replica starts at most one {@link HistoryScan} per batch and loads one range of change
 * log blocks at a time, regardless of how many reads are waiting. Connections take turns. {@link ReadProcessor} limits
 * the number of waiting reads.
 */
final class HistoryReads {
    final ReadTurns<ClientRequest.GetHistory> turns;
    private final ReplicaContext context;
    private final ChangeLogReads store;
    private boolean loading;

    HistoryReads(ReplicaContext context, ResponseBudget responseBudget, ChangeLogReads store) {
        this.context = context;
        this.turns = new ReadTurns<>(context, responseBudget);
        this.store = store;
    }

    boolean hasMoreToDo() {
        return !loading && turns.hasReady();
    }

    void serveNext() {
        if (hasMoreToDo()) {
            serve(turns.nextTurn(), null, Map.of());
        }
    }

    /**
     * Runs the connection's oldest history read, loading change log blocks from the store if necessary.
     *
     * @param loadedKey the key of the block that {@code rows} were loaded for; null if nothing has been loaded
     */
    private void serve(long connection, @Nullable String loadedKey, Map<String, byte[]> rows) {
        ReadTurns.Pending<ClientRequest.GetHistory> read = turns.current(connection, ClientRequest.GetHistory::at);
        if (read == null) {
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
            turns.failToRead(connection, "change log");
        } else {
            turns.answer(connection, scan.page());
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
}
