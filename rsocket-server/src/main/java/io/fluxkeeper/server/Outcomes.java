package io.fluxkeeper.server;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.StateMachine;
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
 * What became of the transactions in a journal, which has requests, the refused ones too. Those behind the stored state are executed
 * again, in memory; of earlier ones the state's change log tells, as far as it goes back.
 */
final class Outcomes {
    /** One thing that happened to a znode. */
    record Changed(ChangeType type, String path) {}

    /** @param refusal null if there was none, or if only the change log is left to tell */
    record Outcome(List<Changed> changes, @Nullable ErrorCode refusal) {}

    private final StateMachine state;
    private final Zxid stored;
    private final Map<Zxid, List<Changed>> logged;

    /** The change log has everything behind this transaction. */
    private final Zxid oldest;

    private Outcomes(StateMachine state, Map<Zxid, List<Changed>> logged, Zxid oldest) {
        this.state = state;
        this.stored = state.applied();
        this.logged = logged;
        this.oldest = oldest;
    }

    /** For a journal that goes back to the first transaction. */
    static Outcomes fromTheBeginning() {
        return new Outcomes(new StateMachine(), Map.of(), Zxid.ZERO);
    }

    /** For a journal that begins behind {@code base}, which is in that state. */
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
            if (table == StateTable.CHANGES) {
                beforeBlocks.add(ChangeBlock.forEachChange(row, keep));
            }
            loader.accept(table, key, row);
        });
        StateMachine state = loader.finish(store.meta());
        return new Outcomes(state, logged, beforeBlocks.isEmpty() ? state.applied() : beforeBlocks.get(0));
    }

    /** To be asked of every transaction of the journal, in order. Null if the files do not tell. */
    @Nullable Outcome of(Zxid zxid, byte[] payload) {
        if (!zxid.isAfter(stored)) {
            return zxid.isAfter(oldest) ? new Outcome(logged.getOrDefault(zxid, List.of()), null) : null;
        }
        Applied applied = state.apply(zxid, payload);
        state.takeChanges(); // no store takes them, and they would pile up
        state.committed(zxid, 0);
        return new Outcome(
                applied.changes().stream()
                        .map(change -> new Changed(change.type(), change.path().value()))
                        .toList(),
                applied.reply() instanceof ServerReply.Refused refused ? refused.code() : null);
    }
}
