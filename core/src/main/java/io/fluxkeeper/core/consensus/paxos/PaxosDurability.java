package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import java.util.ArrayDeque;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which journal batches are durable, and derives which slots and snapshots are durable. Also reports the age of
 * the oldest pending batch.
 */
final class PaxosDurability {
    private record Written(long batch, Zxid slot) {}

    private record Install(long batch, Input.SnapshotFetched state) {}

    private record Mark(long batch, long tick) {}

    /** The journal batches that are not durable yet, oldest first. */
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();
    /** The slot records in the batches that are not durable yet, oldest first. */
    private final ArrayDeque<Written> written = new ArrayDeque<>();
    /** Maps each slot that is not durable yet to the journal batch that holds the slot's latest record. */
    private final TreeMap<Zxid, Long> waiting = new TreeMap<>();
    /** Snapshots whose SnapshotInstalled record is not durable yet, oldest first. */
    private final ArrayDeque<Install> installs = new ArrayDeque<>();

    private long tick;
    private long durableBatch = -1;
    private long lastWritten = -1;

    void begin(long stepTick) {
        tick = stepTick;
    }

    /** Notes that a record was added to the given journal batch. */
    void written(long batch) {
        lastWritten = batch;
        if (marks.isEmpty() || marks.getLast().batch() != batch) {
            marks.addLast(new Mark(batch, tick));
        }
    }

    /** Records that the slot's value was written to the given journal batch. */
    void written(Zxid slot, long batch) {
        written.addLast(new Written(batch, slot));
        waiting.put(slot, batch);
    }

    /** Records that the given journal batch installs the snapshot. */
    void installs(long batch, Input.SnapshotFetched state) {
        installs.addLast(new Install(batch, state));
    }

    /** Stops tracking the slots written so far. */
    void forgetSlots() {
        written.clear();
        waiting.clear();
    }

    /** Records that the given journal batch and all earlier ones are durable. */
    void persisted(long batch) {
        durableBatch = Math.max(durableBatch, batch);
        while (!marks.isEmpty() && marks.getFirst().batch() <= batch) {
            marks.removeFirst();
        }
        while (!written.isEmpty() && written.getFirst().batch() <= batch) {
            Written record = written.removeFirst();
            waiting.remove(record.slot(), record.batch());
        }
    }

    boolean isDurable(long batch) {
        return batch <= durableBatch;
    }

    /** The most recently written journal batch; -1 before the first. */
    long lastWritten() {
        return lastWritten;
    }

    /** Returns the first slot that is not durable yet; null if all slots are durable. */
    @Nullable Zxid firstSlotNotDurable() {
        return waiting.isEmpty() ? null : waiting.firstKey();
    }

    boolean isSlotDurable(Zxid slot) {
        return !waiting.containsKey(slot);
    }

    boolean isInstalling() {
        return !installs.isEmpty();
    }

    /** Removes and returns the oldest snapshot whose record has become durable; null if there is none. */
    Input.@Nullable SnapshotFetched nextInstall() {
        return !installs.isEmpty() && isDurable(installs.getFirst().batch())
                ? installs.removeFirst().state()
                : null;
    }

    long stalledTicks() {
        return marks.isEmpty() ? 0 : tick - marks.getFirst().tick();
    }
}
