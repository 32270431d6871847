package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One semantics version's rules for what the undo log records and drops. Once released, an implementation must never decide differently. */
interface Retention {
    /** The small rows that these rules add to the log. A later version has all rows of an earlier one, in the same order. */
    List<SmallRow> rows();

    /** The index from which {@link #fitInto} picks blocks. */
    BlockOrder order();

    /** Starts a transaction. */
    void begin(Horizons horizons, boolean newMinute, long retentionMillis, ZnodeTree tree);

    /** The tier of the record of a znode that is replaced now, or deleted if {@code after} is null. */
    Tier tierOf(Horizons horizons, Znode before, @Nullable Znode after, long nowMillis);

    /** Whether to record a value that is overwritten. Counts it against its allowance. */
    boolean admit(String path, Znode overwritten, Tier tier, long nowMillis);

    /**
     * Seals open records, and drops blocks until the log has this weight.
     *
     * @param binding whether the weight is a limit that wins over the promised restore points
     */
    void fitInto(UndoLog log, long weightMax, boolean binding);

    /** The weight of the largest delete that a full log keeps; null if it keeps any. */
    @Nullable Long undoableBytes();
}
