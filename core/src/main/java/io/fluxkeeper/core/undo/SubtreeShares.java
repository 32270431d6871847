package io.fluxkeeper.core.undo;

import java.util.TreeMap;
import java.util.TreeSet;

/** Sums up the blocks by subtree, so that a full undo log can drop the past of the subtree that takes the most room. */
final class SubtreeShares {
    /** A block below this depth counts towards its ancestor at this depth. */
    private static final int DEPTH_MAX = 8;

    private final Directory root = new Directory();
    private int directories;

    private static final class Directory {
        final TreeMap<String, Directory> children = new TreeMap<>();

        /** The blocks that belong to no single child, oldest first. */
        final TreeSet<UndoBlock> own = new TreeSet<>(UndoBlock::compareAge);

        long ownWeight;
        long weight;
    }

    long weight() {
        return root.weight;
    }

    /** The number of directories, each of which takes about as much heap as a block. */
    int directories() {
        return directories;
    }

    void add(UndoBlock block) {
        count(block, block.weight).own.add(block);
    }

    void remove(UndoBlock block) {
        count(block, -block.weight).own.remove(block);
    }

    /** Adds a weight to the block's directory and its ancestors, and returns that directory. */
    private Directory count(UndoBlock block, long weight) {
        Directory at = root;
        at.weight += weight;
        String[] names = Labels.directoryOf(block.label).split("/");
        for (int depth = 1; depth < names.length && depth <= DEPTH_MAX; depth++) {
            Directory child = at.children.computeIfAbsent(names[depth], name -> new Directory());
            directories += child.weight == 0 ? 1 : 0;
            child.weight += weight;
            if (child.weight == 0) {
                at.children.remove(names[depth]);
                directories--;
            }
            at = child;
        }
        at.ownWeight += weight;
        return at;
    }

    /** Follows the heaviest child at each level, and returns the oldest block there. Requires at least one block. */
    UndoBlock victim() {
        Directory at = root;
        while (true) {
            Directory heaviest = null;
            for (Directory child : at.children.values()) {
                heaviest = child.weight > (heaviest == null ? at.ownWeight : heaviest.weight) ? child : heaviest;
            }
            if (heaviest == null) {
                return at.own.first();
            }
            at = heaviest;
        }
    }
}
