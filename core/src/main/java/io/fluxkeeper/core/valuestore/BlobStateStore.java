package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.store.RowScan;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateSalvage;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.StateVisitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The current state store together with its blobs. Decides when to run blob compaction. */
final class BlobStateStore implements StateStore {
    /**
     * The minimum amount of data, measured in full journal files, that must be trimmed from the journal between two
     * compaction rounds.
     */
    private static final int NEW_FILES_MIN = 4;

    /**
     * For each byte of rows that a compaction round has to scan, this many bytes must be trimmed from the journal before
     * the round starts. This keeps the cost of scanning small compared with the cost of the writes.
     */
    private static final int NEW_BYTES_PER_ROW_BYTE = 8;

    private final StateStore rows;
    private final BlobStateStores stores;
    private final BlobFiles values;
    private final List<BlobStatePin> pins = new ArrayList<>();

    private @Nullable BlobCompaction compaction;
    private long retiredBytesAfterRound;

    /** The rows that the last round read, which include those of the state files that are kept for the operator. */
    private long scannedBytes;

    /**
     * Whether a round must start as soon as it may: because it was forced while it could not, or because this state has replaced another,
     * as after a snapshot, and that one's blobs are garbage now.
     */
    private boolean roundPending;

    private boolean hasStagedChanges;

    BlobStateStore(StateStore rows, BlobStateStores stores) {
        this.rows = rows;
        this.stores = stores;
        this.values = stores.values;
        this.roundPending = hasBlobFiles();
    }

    @Override
    public boolean reclaimStep(boolean force) throws IOException {

        BlobCompaction running = compaction;
        if (running == null) {
            roundPending |= force && hasBlobFiles();
            if ((roundPending || haveFilesGrown()) && stores.canCompact()) {
                compaction = new BlobCompaction(rows, stores, this::commitAgain);
                roundPending = false;
            }
        } else if (!running.step()) {
            compaction = null;
            running.close();
            scannedBytes = running.rowBytes();
            retiredBytesAfterRound = values.retiredBytes();
        }
        return compaction != null;
    }

    @Override
    public long reclaimCost() {
        return Math.max(rows.reclaimCost(), scannedBytes);
    }

    private boolean hasBlobFiles() {
        return !values.retired().isEmpty();
    }

    private boolean haveFilesGrown() {
        return values.retiredBytes() - retiredBytesAfterRound
                >= Math.max(NEW_FILES_MIN * values.fileBytes(), NEW_BYTES_PER_ROW_BYTE * reclaimCost());
    }

    /** Commits a new checkpoint even if nothing has changed. */
    private void commitAgain() throws IOException {
        if (!hasStagedChanges) {
            StateMeta same = rows.meta();
            rows.stage(new StateDelta(same.applied(), same.chain(), same.digest(), List.of()));
        }
        commit();
    }

    @Override
    public void stage(StateDelta delta) throws IOException {
        hasStagedChanges = true;
        rows.stage(delta);
    }

    @Override
    public void commit() throws IOException {
        rows.commit();
        hasStagedChanges = false;
    }

    @Override
    public Pin pin() throws IOException {
        BlobStatePin pin = new BlobStatePin(rows.pin(), values);
        pins.removeIf(BlobStatePin::isReleased);
        pins.add(pin);
        return pin;
    }

    @Override
    public RowScan scan(RowScan.Visitor visitor) throws IOException {
        return rows.scan(visitor);
    }

    @Override
    public void verifyRoots() throws IOException {
        rows.verifyRoots();
    }

    @Override
    public void recreateIfDeleted() throws IOException {
        rows.recreateIfDeleted();
    }

    @Override
    public boolean pollDamage() {
        return rows.pollDamage();
    }

    @Override
    public boolean isDeleted() throws IOException {
        return rows.isDeleted();
    }

    @Override
    public boolean hasRoomForCopy(long spareBytes) throws IOException {
        return rows.hasRoomForCopy(spareBytes);
    }

    @Override
    public boolean hasReaders() {
        return !pins.stream().allMatch(BlobStatePin::isReleased);
    }

    @Override
    public StateMeta stagedMeta() {
        return rows.stagedMeta();
    }

    @Override
    public StateSalvage salvage() throws IOException {
        return rows.salvage();
    }

    @Override
    public void close() throws IOException {
        try (rows;
                BlobCompaction abandoned = compaction) {
            compaction = null;
            pins.forEach(BlobStatePin::release);
        }
    }

    @Override
    public StateMeta meta() {
        return rows.meta();
    }

    @Override
    public void load(StateVisitor visitor) throws IOException {
        rows.load(visitor);
    }

    @Override
    public StateChunk read(StateTable table, String fromKey, int bytesMax) throws IOException {
        return rows.read(table, fromKey, bytesMax);
    }

    @Override
    public long uncommittedBytes() {
        return rows.uncommittedBytes();
    }

    @Override
    public boolean idleStep() {
        return rows.idleStep();
    }

    @Override
    public boolean needsCompaction() {
        return rows.needsCompaction();
    }

    @Override
    public String fileName() {
        return rows.fileName();
    }
}
