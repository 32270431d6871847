package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.BlockPlaceholder;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.watch.ChangeBlock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Determines the outcome of each journal entry. The journal itself stores only the requests, and does not show whether
 * a request succeeded. This class re-executes the entries after the checkpoint in memory. It looks up earlier entries
 * in the change log; the outcome of an entry that is older than the change log is unknown.
 */
final class Outcomes {
    /** One change to a znode. */
    record Changed(ChangeType type, String path) {}

    /**
     * The result of one transaction.
     *
     * @param refusal the error code; null if the transaction succeeded, or if the outcome comes from the change log
     */
    record Outcome(List<Changed> changes, @Nullable ErrorCode refusal) {}

    private final StateMachine state;
    private final Zxid stored;
    private final Map<Zxid, List<Changed>> logged;

    /** The change log is complete for all transactions after this zxid. */
    private final Zxid oldest;

    private Outcomes(StateMachine state, Map<Zxid, List<Changed>> logged, Zxid oldest) {
        this.state = state;
        this.stored = state.applied();
        this.logged = logged;
        this.oldest = oldest;
    }

    /** Creates the outcome lookup for a journal that starts with the ensemble's first transaction. */
    static Outcomes fromTheBeginning() {
        return new Outcomes(new StateMachine(), Map.of(), Zxid.ZERO);
    }

    /**
     * Creates the outcome lookup for a journal whose first entry follows {@code base}. The state in the store must
     * include all transactions up to {@code base}.
     */
    static Outcomes around(StateStore store, Zxid base) throws IOException {
        StateMachine.Loader loader = StateMachine.loader();
        Map<Zxid, List<Changed>> logged = new HashMap<>();
        List<Zxid> beforeBlocks = new ArrayList<>();
        ChangeBlock.Changes keep = (zxid, type, path) -> {
            if (zxid.isAfter(base)) {
                logged.computeIfAbsent(zxid, first -> new ArrayList<>()).add(new Changed(type, path));
            }
        };
        store.load((table, key, row) -> {
            if (table == StateTable.CHANGES && BlockPlaceholder.matches(row)) {
                beforeBlocks.clear(); // the readable log begins after a lost block
            } else if (table == StateTable.CHANGES) {
                beforeBlocks.add(ChangeBlock.forEachChange(row, keep));
            }
            loader.accept(table, key, row);
        });
        StateMachine state = loader.finish(store.meta());
        return new Outcomes(state, logged, beforeBlocks.isEmpty() ? state.applied() : beforeBlocks.get(0));
    }

    /**
     * Returns the outcome of a journal entry, or null if it cannot be determined. Must be called for every entry, in
     * order.
     */
    @Nullable Outcome of(Zxid zxid, byte[] payload) {
        if (!zxid.isAfter(stored)) {
            return zxid.isAfter(oldest) ? new Outcome(logged.getOrDefault(zxid, List.of()), null) : null;
        }
        Applied applied = state.apply(zxid, payload);
        state.takeChanges(); // discard the dirty rows, since no store flushes them
        state.committed(zxid, 0);
        return new Outcome(
                applied.changes().stream()
                        .map(change -> new Changed(change.type(), change.path().value()))
                        .toList(),
                applied.reply() instanceof ServerReply.Refused refused ? refused.code() : null);
    }
}
