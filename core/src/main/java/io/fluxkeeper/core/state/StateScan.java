package io.fluxkeeper.core.state;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.session.LiveSession;
import io.fluxkeeper.core.session.SessionTable;
import io.fluxkeeper.core.state.StateSlice.Position;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.watch.ChangeBlock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads one {@link StateSlice}. The state must have no dirty rows. */
final class StateScan {
    private static final int BYTES_MAX = 256 << 10;

    private final StateMachine state;
    private final SessionTable sessions;
    private final int rowsMax;
    private final StateRows rows = new StateRows(0);

    StateScan(StateMachine state, SessionTable sessions, int rowsMax) {
        this.state = state;
        this.sessions = sessions;
        this.rowsMax = rowsMax;
    }

    StateSlice read(Position from) {
        if (from.equals(Position.START)) {
            return first();
        }
        Position next = from.table() == StateTable.SESSIONS ? readSessions(from.after()) : readZnodes(from.after());
        return new StateSlice(from, rows.takeChanges(), Map.of(), next);
    }

    /** The first slice covers the change log and the undo log, so that their blocks may leave memory from then on. */
    private StateSlice first() {
        rows.settingsAdded(state.settings(), state.lastTimeMillis());
        sessions.reportEnded(rows);
        List<StateChange> changes = new ArrayList<>(rows.takeChanges());
        Map<String, Long> stored = new TreeMap<>();
        for (ChangeBlock block : state.changes().blocks()) {
            byte[] bytes = block.bytes();
            if (bytes == null) {
                stored.put(block.key(), block.hash());
            } else {
                byte[] copy = Arrays.copyOf(bytes, block.length()); // the log reuses its buffers
                changes.add(new StateChange(
                        StateTable.CHANGES, block.key(), out -> out.writeRaw(copy, 0, copy.length), copy.length, true));
            }
        }
        state.undo().reportRows(changes::add, stored::put);
        return new StateSlice(Position.START, changes, stored, new Position(StateTable.SESSIONS, null));
    }

    private Position readSessions(@Nullable String after) {
        for (LiveSession session :
                sessions.after(after == null ? SessionId.NONE : new SessionId(Long.parseLong(after)))) {
            sessions.report(session, rows);
            if (isFull()) {
                return new Position(
                        StateTable.SESSIONS,
                        Long.toString(session.session().id().value()));
            }
        }
        return new Position(StateTable.ZNODES, null);
    }

    private @Nullable Position readZnodes(@Nullable String after) {
        String last = state.tree().reportRows(after, rows, this::isFull);
        return last == null ? null : new Position(StateTable.ZNODES, last);
    }

    private boolean isFull() {
        return rows.count() >= rowsMax || rows.bytes() >= BYTES_MAX;
    }
}
