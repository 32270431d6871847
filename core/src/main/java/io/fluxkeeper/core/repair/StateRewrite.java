package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.BlockPlaceholder;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.RowPage;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateReplacement;
import io.fluxkeeper.core.store.StateSalvage;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.StateValue;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fills a new state file while the state keeps changing. Slices of the state in memory and ordinary deltas arrive in
 * the order in which the replica made them, so the last write of each row is its current value. Only old blocks of the
 * change log and the undo log are not in memory. They come from the damaged file or from another peer, and must match their known hashes.
 */
final class StateRewrite implements Closeable {
    private static final int STEP_BYTES = 256 << 10;

    private final StateSalvage damaged;
    private final StateReplacement file;
    private final StateDigest digest = new StateDigest();
    private final BinaryWriter scratch = new BinaryWriter();
    /** The hashes of the blocks that have yet to be looked for in the damaged file, by key. */
    private final TreeMap<String, Long> uncopied = new TreeMap<>();
    /** The hashes of the blocks that the damaged file lacks, by key. */
    private final TreeMap<String, Long> missing = new TreeMap<>();

    private StateSlice.@Nullable Position awaited = StateSlice.Position.START;
    /** Whether the file has blocks of transactions whose other rows have not arrived yet. */
    private boolean hasBlocksAhead;

    /** Starts to replace a file, which must not be in use. */
    StateRewrite(StateStores files, String fileName) throws IOException {
        damaged = files.salvage(fileName);
        try {
            file = files.replace(fileName);
        } catch (IOException | RuntimeException failure) {
            try (damaged) {
                throw failure;
            }
        }
    }

    /** The slice that is needed next; null if all have arrived. */
    StateSlice.@Nullable Position awaited() {
        return awaited;
    }

    List<String> missingBlocks() {
        return List.copyOf(missing.keySet());
    }

    void accept(StateDelta delta) throws IOException {
        write(delta.changes());
        hasBlocksAhead = delta.ahead() != null;
    }

    void accept(StateSlice slice) throws IOException {
        write(slice.rows());
        uncopied.putAll(slice.storedBlocks());
        awaited = slice.next();
    }

    void acceptPlaceholders(List<StateChange> placeholders) throws IOException {
        write(placeholders.stream()
                .filter(row -> missing.containsKey(row.key()))
                .toList());
    }

    private void write(List<StateChange> changes) throws IOException {
        for (StateChange change : changes) {
            StateValue value = change.value();
            if (value != null) {
                scratch.clear(STEP_BYTES);
                value.writeTo(scratch);
            }
            put(change.table(), change.table().storedKey(change.key()), value == null ? null : scratch.toByteArray());
        }
    }

    private void put(StateTable table, String key, byte @Nullable [] value) throws IOException {
        digest.replace(table, key, file.put(table, key, value), value);
        if (table == StateTable.CHANGES || table == StateTable.UNDO) {
            uncopied.remove(key);
            missing.remove(key);
        }
    }

    /** Takes those blocks that are needed. Another copy of a block may be shorter, or belong to another history. */
    void offerBlocks(StateChunk blocks) throws IOException {
        for (int row = 0; row < blocks.keys().size(); row++) {
            String key = blocks.keys().get(row);
            byte[] block = blocks.values().get(row);
            // Another peer's placeholder is no copy: a third peer may still have the block.
            Long hash = uncopied.getOrDefault(key, BlockPlaceholder.matches(block) ? null : missing.get(key));
            if (hash != null && hash == StateDigest.hashOf(blocks.table(), key, block)) {
                put(blocks.table(), key, block);
            }
        }
    }

    /** Copies some blocks from the damaged file, and returns whether there were any left to copy. */
    boolean copyBlocks() throws IOException {
        if (uncopied.isEmpty()) {
            return false;
        }
        String first = uncopied.firstKey();
        offerBlocks(readDamaged(StateTable.ofBlock(first), first, STEP_BYTES));
        Long notFound = uncopied.remove(first);
        if (notFound != null) {
            missing.put(first, notFound);
        }
        return true;
    }

    /** Reads from whichever file has the first row. The result lacks the rows that neither file has. */
    StateChunk read(StateTable table, String fromKey, int bytesMax) throws IOException {
        StateChunk rows = file.read(table, fromKey, bytesMax);
        return rows.keys().contains(fromKey) ? rows : readDamaged(table, fromKey, bytesMax);
    }

    private StateChunk readDamaged(StateTable table, String fromKey, int bytesMax) {
        return damaged.read(RowPage.Range.of(table).startingAt(fromKey), bytesMax)
                .rows();
    }

    boolean isComplete() {
        return awaited == null && uncopied.isEmpty() && missing.isEmpty() && !hasBlocksAhead;
    }

    /**
     * Replaces the damaged file.
     *
     * @throws DamagedStateException if the state in memory is not intact either
     */
    void finish(StateMeta meta) throws IOException {
        if (digest.value() != meta.digest()) {
            throw new DamagedStateException("the state in memory does not match its digest at zxid " + meta.applied());
        }
        damaged.close();
        file.finish(meta);
    }

    @Override
    public void close() throws IOException {
        try (damaged) {
            file.close();
        }
    }
}
