package io.fluxkeeper.core.undo;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Sums up the blocks by subtree, because a full log of semantics version 7 drops the past of the one that takes the most room. */
final class SubtreeShares implements BlockOrder {
    /** A block below this depth counts towards its ancestor at this depth. */
    private static final int DEPTH_MAX = 8;

    private Directory root = new Directory("");
    private int directories;

    private static final class Directory {
        static final Comparator<Directory> HEAVIEST_FIRST = (first, second) -> first.weight == second.weight
                ? first.name.compareTo(second.name)
                : Long.compare(second.weight, first.weight);

        final String name;
        final Map<String, Directory> children = new HashMap<>();
        final TreeSet<Directory> byWeight = new TreeSet<>(HEAVIEST_FIRST);

        /** The blocks that belong to no single child, oldest first. */
        final TreeSet<UndoBlock> own = new TreeSet<>(UndoBlock::compareAge);

        long ownWeight;
        long weight;

        Directory(String name) {
            this.name = name;
        }
    }

    /** Returns the block to drop next; null if the blocks fit. A directory takes about as much heap as a block. */
    @Nullable UndoBlock excess(SealedBlocks blocks, long weightMax) {
        boolean full = blocks.weight() > weightMax || blocks.count() + directories > SealedBlocks.ENTRIES_MAX;
        return full && blocks.count() > 0 ? victim() : null;
    }

    void clear() {
        root = new Directory("");
        directories = 0;
    }

    @Override
    public void add(UndoBlock block) {
        count(block, block.weight).own.add(block);
    }

    @Override
    public void remove(UndoBlock block) {
        count(block, -block.weight).own.remove(block);
    }

    /** Adds a weight to the block's directory and its ancestors, and returns that directory. */
    private Directory count(UndoBlock block, long weight) {
        Directory at = root;
        at.weight += weight;
        String[] names = Labels.directoryOf(block.label).split("/");
        for (int depth = 1; depth < names.length && depth <= DEPTH_MAX; depth++) {
            Directory child = at.children.computeIfAbsent(names[depth], Directory::new);
            at.byWeight.remove(child);
            directories += child.weight == 0 ? 1 : 0;
            child.weight += weight;
            if (child.weight == 0) {
                at.children.remove(names[depth]);
                directories--;
            } else {
                at.byWeight.add(child);
            }
            at = child;
        }
        at.ownWeight += weight;
        return at;
    }

    /** Follows the heaviest child at each level, and returns the oldest block there. Requires at least one block. */
    private UndoBlock victim() {
        Directory at = root;
        while (!at.byWeight.isEmpty() && at.byWeight.first().weight > at.ownWeight) {
            at = at.byWeight.first();
        }
        return at.own.first();
    }
}
