package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.journal.BlobFile;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateReplacement;
import io.fluxkeeper.core.store.StateSalvage;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateStores.StateReceiver;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Combines state files with their blobs in {@link BlobFiles}, so that callers see complete states. */
public final class BlobStateStores implements StateStores {
    final StateDirectory states;
    final BlobFiles values;
    private volatile boolean compactionPaused;

    /**
     * The blob files that existed when this peer began to lead beside a damaged state file; null if it has not. A leader keeps that state
     * file, whose references cannot be marked, but it cannot refer to later blob files.
     */
    private @Nullable Set<BlobFile> filesOfDamagedState;

    public BlobStateStores(StateDirectory states, BlobFiles values) {
        this.states = states;
        this.values = values;
    }

    @Override
    public StateStore open(String fileName) throws IOException {
        StateStore rows = states.open(fileName);
        StateChunk settings = rows.read(StateTable.SETTINGS, SemanticsVersion.SETTING, 1);
        if (settings.keys().contains(SemanticsVersion.SETTING)
                && new BinaryReader(settings.values().get(0)).readLong() >= Rule.VALUES_IN_JOURNAL.since()) {
            // This state may reference blobs, so trimmed journal segments that contain blobs must be kept. The journal
            // enables retention itself only when its format supports blobs, and it may still be using an older format.
            values.enableRetention();
        }
        return with(rows);
    }

    /** Wraps an open store so that it includes its blobs. */
    public StateStore with(StateStore rows) {
        return new BlobStateStore(rows, this);
    }

    /**
     * Whether blob compaction may run. It must not run while it is paused, while a received snapshot awaits
     * installation, or while a damaged state file awaits its repair. In those cases the mark phase could miss blobs that
     * are still needed.
     */
    boolean canCompact() throws IOException {
        return !compactionPaused && states.names().size() == 1 && (filesOfDamagedState != null || !states.hasDamaged());
    }

    /** The files that a round may delete if no reader needs them. */
    Set<BlobFile> compactableFiles() throws IOException {
        Set<BlobFile> files = new HashSet<>(values.retired());
        if (filesOfDamagedState != null && states.hasDamaged()) {
            files.removeAll(filesOfDamagedState);
        }
        return files;
    }

    @Override
    public StateReceiver receive() throws IOException {
        return new BlobStateReceiver(states.receive(), values.writer());
    }

    @Override
    public StateReplacement replace(String fileName) throws IOException {
        return states.replace(fileName);
    }

    @Override
    public StateSalvage salvage(String fileName) throws IOException {
        return states.salvage(fileName);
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
     * Pauses compaction until the peer serves again. The peer's state may have lost znodes, and compaction would delete
     * their blobs as unreferenced. This peer may hold the only intact copy of those blobs.
     */
    public void pauseCompactionUntilServing() {
        compactionPaused = true;
    }

    @Override
    public void onServing(boolean follows) throws IOException {
        compactionPaused = false;
        states.onServing(follows);
        if (filesOfDamagedState == null && states.hasDamaged()) {
            filesOfDamagedState = Set.copyOf(values.all());
        }
    }
}
