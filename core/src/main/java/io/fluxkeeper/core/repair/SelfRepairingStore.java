package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.RowPage;
import io.fluxkeeper.core.store.RowScan;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateSalvage;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.StateVisitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state store of a running peer. Whichever reader meets damage, this store writes a new file from the state in
 * memory, and the peer keeps serving. Meanwhile there are no checkpoints, so the journal keeps what a restart needs.
 */
public final class SelfRepairingStore implements StateStore {
    /** Called on the store's thread. */
    public interface Listener {
        void onProgress(RewriteProgress progress);

        /** @param checkpoint the new file's checkpoint; null if the store was closed before the file was complete */
        void onRewriteEnded(@Nullable StateMeta checkpoint);

        /** Called if the file that a rewrite has replaced was damaged. */
        default void onRepaired() {}

        /** Receives a message for the operator. */
        void warn(String message);
    }

    private final StateStores files;
    private final Listener listener;

    /** Closed while a rewrite runs. */
    private StateStore store;

    private @Nullable StateRewrite rewrite;
    private StateMeta staged;
    private boolean warnedOfDiskSpace;

    /** What is wrong with the file; null if nothing is known to be. */
    private volatile @Nullable String damage;

    private volatile List<String> missingBlocks = List.of();

    public SelfRepairingStore(StateStore store, StateStores files, Listener listener) {
        this.store = store;
        this.files = files;
        this.listener = listener;
        this.staged = store.stagedMeta();
    }

    /** Whether the file is damaged and not replaced yet. Thread-safe. */
    public boolean isDamaged() {
        return damage != null;
    }

    /** The sorted keys of the change log blocks and undo blocks that only another peer can supply. Thread-safe. */
    public List<String> missingBlocks() {
        return missingBlocks;
    }

    /** Whether a rewrite is running. If so, {@link #commit} writes no checkpoint. */
    public boolean isRewriting() {
        return rewrite != null;
    }

    @Override
    public void reportDamage(String reason) {
        if (damage == null) {
            damage = reason;
            listener.warn("The state file " + fileName() + " is damaged (" + reason
                    + "). Writing a new one from memory while this peer keeps serving; check the disk");
        }
    }

    /** Runs one short step of the repair, and returns whether the caller should call again without delay. */
    public boolean repairStep() throws IOException {
        StateRewrite running = rewrite;
        if (running == null) {
            beginIfDamaged();
            return false;
        }
        boolean copied = running.copyBlocks();
        if (copied) {
            updateMissingBlocks(running);
        } else if (running.isComplete()) {
            finish(running);
        }
        return copied;
    }

    private void beginIfDamaged() throws IOException {
        if (store.pollDamage()) {
            reportDamage("a row or page cannot be read");
        }
        if (damage == null) {
            return;
        }
        if (store.hasRoomForCopy(0)) {
            begin();
        } else if (!warnedOfDiskSpace) {
            warnedOfDiskSpace = true;
            listener.warn("The disk has no room for a new state file. Free up as much space as " + fileName()
                    + " takes, and keep this peer running until then");
        }
    }

    /**
     * Starts to replace an intact file, whose free space holds deleted rows. Returns false if that must wait for a repair, for a
     * reader or for disk space.
     */
    boolean tryRewrite(long spareBytes) throws IOException {
        if (rewrite != null || damage != null || store.hasReaders() || !store.hasRoomForCopy(spareBytes)) {
            return false;
        }
        begin();
        return true;
    }

    private void begin() throws IOException {
        store.recreateIfDeleted();
        store.close();
        StateRewrite started = new StateRewrite(files, fileName());
        rewrite = started;
        report(started.awaited());
    }

    private void report(StateSlice.@Nullable Position wanted) {
        listener.onProgress(new RewriteProgress(wanted, staged.applied(), missingBlocks));
    }

    private void updateMissingBlocks(StateRewrite running) {
        List<String> now = running.missingBlocks();
        if (!now.equals(missingBlocks)) {
            if (missingBlocks.isEmpty()) {
                reportDamage("a block cannot be read");
                listener.warn(
                        "The damage to " + fileName()
                                + " includes part of the change log or the undo log. Unless another"
                                + " peer has a copy, that log is shortened: watches that lag behind are reset, or some paths lose their past");
            }
            missingBlocks = now;
            report(null);
        }
    }

    private void finish(StateRewrite complete) throws IOException {
        complete.finish(staged);
        store = files.open(fileName());
        rewrite = null;
        if (damage != null) {
            damage = null;
            warnedOfDiskSpace = false;
            listener.warn("Replaced the damaged state file " + fileName() + " at zxid " + staged.applied());
            listener.onRepaired();
        }
        listener.onRewriteEnded(staged);
    }

    /** Takes the replica's answer to {@link RewriteProgress#wanted}, or its placeholders. An answer to an earlier store is ignored. */
    public void accept(StateSlice slice) throws IOException {
        StateRewrite running = rewrite;
        if (running != null && slice.from().equals(running.awaited())) {
            running.accept(slice);
            report(running.awaited());
        } else if (running != null && slice.from().equals(StateSlice.Position.PLACEHOLDERS)) {
            running.acceptPlaceholders(slice.rows());
            updateMissingBlocks(running);
        }
    }

    /** Takes blocks from another peer. */
    public void offerBlocks(StateChunk blocks) throws IOException {
        StateRewrite running = rewrite;
        if (running != null) {
            running.offerBlocks(blocks);
            updateMissingBlocks(running);
        }
    }

    @Override
    public void stage(StateDelta delta) throws IOException {
        staged = new StateMeta(delta.applied(), delta.chain(), delta.digest());
        StateRewrite running = rewrite;
        if (running == null) {
            store.stage(delta);
        } else {
            running.accept(delta);
            updateMissingBlocks(running);
            report(null);
        }
    }

    @Override
    public void commit() throws IOException {
        try {
            if (rewrite == null) {
                store.commit();
            }
        } catch (DamagedStateException found) {
            beginAfter(found);
        }
    }

    /** A store whose commit has failed cannot be used again, so the rewrite starts however full the disk is. */
    private void beginAfter(DamagedStateException found) throws IOException {
        reportDamage(String.valueOf(found.getMessage()));
        begin();
    }

    @Override
    public boolean reclaimStep(boolean force) throws IOException {
        try {
            return rewrite == null && damage == null && store.reclaimStep(force);
        } catch (DamagedStateException found) {
            if (store.pollDamage()) { // found by the scan for blobs, and not by a commit
                reportDamage(String.valueOf(found.getMessage()));
            } else {
                beginAfter(found);
            }
            return true;
        }
    }

    @Override
    public StateChunk read(StateTable table, String fromKey, int bytesMax) throws IOException {
        if (rewrite != null) {
            return rewrite.read(table, fromKey, bytesMax);
        }
        try {
            return store.read(table, fromKey, bytesMax);
        } catch (DamagedStateException found) {
            reportDamage(String.valueOf(found.getMessage()));
            try (StateSalvage intact = store.salvage()) {
                return intact.read(RowPage.Range.of(table).startingAt(fromKey), bytesMax)
                        .rows();
            }
        }
    }

    @Override
    public Pin pin() throws IOException {
        return rewrite == null ? store.pin() : new Unreadable(staged);
    }

    @Override
    public RowScan scan(RowScan.Visitor visitor) throws IOException {
        return rewrite == null ? store.scan(visitor) : RowScan.of(new Unreadable(staged), visitor);
    }

    @Override
    public void verifyRoots() throws IOException {
        if (rewrite == null) {
            store.verifyRoots();
        }
    }

    @Override
    public StateSalvage salvage() throws IOException {
        return rewrite == null ? store.salvage() : files.salvage(fileName());
    }

    @Override
    public StateMeta meta() {
        return store.meta();
    }

    @Override
    public StateMeta stagedMeta() {
        return staged;
    }

    /** Damage is not repaired here: a state that is being loaded is not in memory. */
    @Override
    public void load(StateVisitor visitor) throws IOException {
        if (rewrite != null) {
            throw new DamagedStateException(fileName() + " is damaged (" + damage + ")");
        }
        store.load(visitor);
    }

    @Override
    public long uncommittedBytes() {
        return rewrite == null ? store.uncommittedBytes() : 0;
    }

    @Override
    public boolean needsCompaction() {
        return rewrite == null && damage == null && store.needsCompaction();
    }

    @Override
    public boolean hasReaders() {
        return store.hasReaders();
    }

    @Override
    public long reclaimCost() {
        return store.reclaimCost();
    }

    @Override
    public boolean idleStep() {
        return rewrite == null && store.idleStep();
    }

    @Override
    public boolean isDeleted() throws IOException {
        return rewrite == null && store.isDeleted();
    }

    @Override
    public void recreateIfDeleted() throws IOException {
        if (rewrite == null) {
            store.recreateIfDeleted();
        }
    }

    @Override
    public String fileName() {
        return store.fileName();
    }

    @Override
    public void close() throws IOException {
        if (rewrite == null) {
            store.close();
        } else {
            rewrite.close();
            listener.onRewriteEnded(null);
        }
    }

    /** Makes a snapshot transfer or backup fail. It can be repeated once the new file is complete. */
    private record Unreadable(StateMeta meta) implements Pin {
        @Override
        public Iterator<StateChunk> chunks(int chunkBytes) {
            return Stream.<StateChunk>generate(() -> {
                        throw new UncheckedIOException(new IOException(
                                "this peer is replacing its state file after damage or a purge; try again later"));
                    })
                    .iterator();
        }

        @Override
        public void close() {
            // Nothing is held.
        }
    }
}
