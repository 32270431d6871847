package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.state.StateMachine;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The snapshots that have been received, until consensus installs or discards them. */
final class FetchedSnapshots {
    private record Fetched(Input.SnapshotFetched snapshot, StateMachine state) {}

    private final Map<Long, Fetched> byTransfer = new HashMap<>();

    /**
     * The snapshot that the journal names, if its tree is still to be loaded. There is at most one, because the message
     * that leads to the next transfer waits for this installation.
     */
    private Input.@Nullable SnapshotFetched unloaded;

    private long unloadedBatch;

    void add(Input.SnapshotFetched snapshot, StateMachine state) {
        byTransfer.put(snapshot.transfer(), new Fetched(snapshot, state));
    }

    void discard(long transfer) {
        byTransfer.remove(transfer);
    }

    /** Notes the journal batch that makes a snapshot this peer's state. */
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

    /** Returns the snapshot to load now that this batch is durable; null for none. */
    Input.@Nullable SnapshotFetched toLoad(long durableBatch) {
        return durableBatch >= unloadedBatch ? unloaded : null;
    }

    void loaded(StateMachine state) {
        add(Invariant.present(unloaded, "the state at %s was loaded without a request", state.applied()), state);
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
                "the snapshot at %s does not match the one that the leader announced at %s",
                state.applied(),
                install.zxid());
        Invariant.check(!state.tree().isExcerpt(), "the snapshot at %s is not loaded", state.applied());
        return state;
    }
}
