package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the blocks that hold purged records beside others. A transaction cannot read the store, so the leader reads each such
 * block and proposes a copy without those records.
 */
public final class PurgeScan {
    private Map<String, Long> purges = Map.of();

    /** The key of the last block that needs no more work. */
    private String done = "";

    /** Starts again with the oldest block, for example because a proposal may have been lost. */
    public void restart() {
        done = "";
    }

    /** Returns the next block that may hold purged records; null if there is none. */
    public @Nullable UndoBlock next(UndoLog log) {
        Horizons horizons = log.horizons;
        Map<String, Long> current = horizons == null ? Map.of() : horizons.purges();
        if (!current.equals(purges)) {
            purges = current;
            restart();
        }
        if (purges.isEmpty()) {
            return null;
        }
        for (UndoBlock block : log.blocks.after(done)) {
            if (anyPurgeSince(block.firstZxid, label -> Labels.overlap(label, block.label))) {
                return block;
            }
            finish(block);
        }
        return null;
    }

    /** Makes {@link #next} continue after this block. */
    public void finish(UndoBlock block) {
        done = block.key();
    }

    /** Returns the block's row without the purged records; null if it has none. */
    public byte @Nullable [] withoutPurged(UndoBlock block, byte[] row) {
        BinaryWriter kept = UndoBlock.begin(Labels.stored(block.tier, block.label), row.length);
        for (UndoRecords records = UndoBlock.recordsOf(row); records.next(); ) {
            String path = records.path();
            if (!anyPurgeSince(records.replaced().zxid(), label -> Labels.includesPath(label, path))) {
                kept.writeRaw(row, records.from(), records.length());
            }
        }
        return kept.size() == row.length ? null : kept.toByteArray();
    }

    private boolean anyPurgeSince(long zxid, Predicate<String> label) {
        return purges.entrySet().stream().anyMatch(purge -> purge.getValue() >= zxid && label.test(purge.getKey()));
    }
}
