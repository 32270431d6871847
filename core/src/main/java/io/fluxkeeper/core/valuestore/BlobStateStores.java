package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateStores.StateReceiver;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Combines state files with their blobs in {@link BlobFiles}, so that callers see complete states. */
public final class BlobStateStores implements StateStores {
    final StateDirectory states;
    final BlobFiles values;
    private volatile boolean compactionPaused;

    public BlobStateStores(StateDirectory states, BlobFiles values) {
        this.states = states;
        this.values = values;
    }

    @Override
    public StateStore open(String fileName) throws IOException {
        StateStore rows = states.open(fileName);
        StateChunk settings = rows.read(StateTable.SETTINGS, SemanticsVersion.SETTING, 1);
        if (settings.keys().contains(SemanticsVersion.SETTING)
                && new BinaryReader(settings.values().get(0)).readLong() >= SemanticsVersion.VALUES_IN_JOURNAL) {
            values.enableRetention(); // the entries after this state may be in journal batches of an older format
        }
        return with(rows);
    }

    /** Wraps an open store so that it includes its blobs. */
    public StateStore with(StateStore rows) {
        return new BlobStateStore(rows, this);
    }

    /** Whether marking can find every live blob: no snapshot is about to be installed, and no state is damaged. */
    boolean canCompact() throws IOException {
        return !compactionPaused && states.names().size() == 1 && !states.hasDamaged();
    }

    @Override
    public StateReceiver receive() throws IOException {
        return new BlobStateReceiver(states.receive(), values.writer());
    }

    @Override
    public void delete(String fileName) throws IOException {
        states.delete(fileName);
    }

    @Override
    public @Nullable String keep(String fileName) throws IOException {
        return states.keep(fileName);
    }

    @Override
    public void deleteDamaged() throws IOException {
        states.deleteDamaged();
    }

    /**
     * Pauses compaction until the peer serves again. This peer may have the only intact copy of blobs whose znodes are
     * missing from its state.
     */
    public void pauseCompactionUntilServing() {
        compactionPaused = true;
    }

    @Override
    public void onServing(boolean follows) throws IOException {
        compactionPaused = false;
        states.onServing(follows);
    }
}
