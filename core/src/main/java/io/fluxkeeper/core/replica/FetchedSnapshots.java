package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.state.StateMachine;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Holds each received snapshot until the consensus layer installs or discards it. */
final class FetchedSnapshots {
    private record Fetched(Input.SnapshotFetched snapshot, StateMachine state) {}

    private final Map<Long, Fetched> byTransfer = new HashMap<>();

    /**
     * The snapshot whose tree is waiting to be loaded; null if there is none. Its installation is already recorded in
     * the journal. Only one snapshot can be waiting, because this peer does not start another transfer until the
     * installation is complete.
     */
    private Input.@Nullable SnapshotFetched unloaded;

    private long unloadedBatch;

    void add(Input.SnapshotFetched snapshot, StateMachine state) {
        byTransfer.put(snapshot.transfer(), new Fetched(snapshot, state));
    }

    void discard(long transfer) {
        byTransfer.remove(transfer);
    }

    /**
     * Called when a snapshot's installation is added to a journal batch. If the snapshot's tree is not fully in memory,
     * remembers to load it once that batch is durable.
     */
    void journaled(DurableRecord.SnapshotInstalled record, long batch) {
        Invariant.check(unloaded == null, "cannot install %s before the previous snapshot is loaded", record.file());
        for (Fetched fetched : byTransfer.values()) {
            if (fetched.snapshot.file().equals(record.file())
                    && fetched.state.tree().isExcerpt()) {
                unloaded = fetched.snapshot;
                unloadedBatch = batch;
            }
        }
    }

    /**
     * Returns the snapshot whose tree must be loaded now. Returns null if no snapshot is waiting, or if the journal
     * record of its installation is not durable yet.
     */
    Input.@Nullable SnapshotFetched toLoad(long durableBatch) {
        return durableBatch >= unloadedBatch ? unloaded : null;
    }

    void loaded(StateMachine state) {
        add(Invariant.present(unloaded, "the state at %s was loaded unexpectedly", state.applied()), state);
        unloaded = null;
    }

    /** Removes and returns the state to install. */
    StateMachine remove(Effect.InstallSnapshot install) {
        StateMachine state = Invariant.present(
                        byTransfer.remove(install.transfer()),
                        "snapshot %s cannot be installed: it was never fetched",
                        install.transfer())
                .state;
        Invariant.check(
                state.applied().equals(install.zxid()) && state.digest() == install.digest(),
                "the fetched snapshot (zxid %s) differs in zxid or digest from the announced snapshot (zxid %s)",
                state.applied(),
                install.zxid());
        Invariant.check(!state.tree().isExcerpt(), "the snapshot at %s is not loaded", state.applied());
        return state;
    }
}
