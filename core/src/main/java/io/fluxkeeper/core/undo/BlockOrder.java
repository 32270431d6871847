package io.fluxkeeper.core.undo;

/** An index that chooses which block a full log drops. The choice must not depend on the order in which blocks were added. */
interface BlockOrder {
    void add(UndoBlock block);

    void remove(UndoBlock block);

    /** The weight of the blocks in this index. */
    long weight();
}
