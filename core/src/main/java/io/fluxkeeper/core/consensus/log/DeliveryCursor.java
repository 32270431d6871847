package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Input;

/**
 * Delivers entries and snapshots to the state machine, and tracks how far the log has been delivered.
 *
 * <p>Each input batch delivers a limited number of entries; the rest wait for the next batch. Applying tens of
 * thousands of entries at once, as after a DIFF, would delay ping responses beyond the leader's timeout. Also, the
 * changes of one batch go to the state store as a unit, and even a small heap must hold several such units.
 */
public final class DeliveryCursor {

    /** The maximum number of entries delivered per input batch. */
    public static final int ENTRIES_MAX = 500;
    /** Delivery of log entries stops for the current input batch once this many bytes have been delivered. */
    public static final int BYTES_MAX = 1 << 20;

    private final LogRetention retention;

    private Zxid position;
    private long chain;
    private int batchEntries;
    private long batchBytes;

    /**
     * Creates a cursor that continues after the recovered state.
     *
     * @param applied the last entry that the recovered state contains
     */
    public DeliveryCursor(LogRetention retention, Zxid applied) {
        InMemoryLog history = retention.history();
        Invariant.check(
                history.chainAt(applied).isPresent(),
                "the recovered state is at zxid %s, but that log entry is missing from the journal",
                applied);
        this.retention = retention;
        this.position = applied;
        this.chain = history.chainAt(applied).getAsLong();
    }

    /** The last delivered entry, or the last one that an installed snapshot contains. */
    public Zxid position() {
        return position;
    }

    /** Whether the current input batch may deliver another entry. */
    public boolean hasBudget() {
        return batchEntries < ENTRIES_MAX && batchBytes < BYTES_MAX;
    }

    public void deliver(ReplicatedEntry entry, Effects effects) {
        Invariant.check(
                entry.isChainedTo(position, chain),
                "log entry %s does not follow the last delivered entry %s",
                entry,
                position);
        batchEntries++;
        batchBytes += entry.size();
        position = entry.zxid();
        chain = entry.chain();
        effects.emit(new Effect.Deliver(entry));
    }

    /**
     * Tells the replica to install a snapshot, and moves the cursor to the snapshot's zxid. Call this only after the
     * snapshot's {@link DurableRecord.SnapshotInstalled} record is durable.
     */
    public void install(Input.SnapshotFetched snapshot, Effects effects) {
        effects.emit(Effect.InstallSnapshot.of(snapshot));
        position = snapshot.zxid();
        chain = snapshot.chain();
        retention.snapshotInstalled(position);
    }

    /** Resets the counts of delivered entries and bytes, so that the next input batch gets a full delivery budget. */
    public void endOfBatch() {
        batchEntries = 0;
        batchBytes = 0;
        retention.delivered(position);
    }
}
