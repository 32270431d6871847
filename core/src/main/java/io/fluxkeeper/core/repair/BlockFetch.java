package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.store.RowPage;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Consumer;

/** Fetches the blocks of the change log and the undo log that a {@link StateRewrite} lacks. */
final class BlockFetch {
    /** The most pages that one peer is asked for at a time. They wait in the store's queue. */
    private static final int PAGES_MAX = 4;

    private BlockFetch() {}

    /** Reads blocks from a peer's current state file, and removes their keys from {@code wanted}. */
    static void from(RepairSource source, NavigableSet<String> wanted, Consumer<StateChunk> fetched)
            throws IOException {
        List<StateCopy> states = source.states();
        String key = wanted.isEmpty() || states.isEmpty() ? null : wanted.first();
        for (int pages = 0; key != null && pages < PAGES_MAX; pages++) {
            RowPage.Range range = new RowPage.Range(StateTable.ofBlock(key), key, wanted.last() + '\0');
            StateChunk blocks =
                    source.rows(states.get(states.size() - 1).file(), range).rows();
            fetched.accept(blocks);
            blocks.keys().forEach(wanted::remove);
            key = wanted.higher(key);
        }
    }
}
