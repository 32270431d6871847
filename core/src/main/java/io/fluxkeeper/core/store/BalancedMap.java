package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.Page;
import org.h2.mvstore.RootReference;
import org.jspecify.annotations.Nullable;

/**
 * An MVStore map whose depth can be kept bounded. When MVStore removes a leaf, it replaces a parent that has one child left by that child, so
 * leaves rise. A split of the root pushes all leaves down. Repeated growth and removal in one place therefore makes the rest of the tree
 * deeper without limit, until a commit overflows the stack.
 *
 * <p>{@link #rebalance} replaces the top of such a tree by a balanced one. The subtrees below stay where they are in the file.
 */
final class BalancedMap extends MVMap<String, byte[]> {
    /** The most inner pages above any leaf, after {@link #rebalance}. */
    static final int DEPTH_MAX = 20;

    /** A tree that is less deep is left as it is. The difference is the least number of root splits between two measurements. */
    private static final int REBUILT_DEPTH_MIN = 17;

    /** Subtrees up to this depth are kept whole. Eight levels of 16 children above them suffice for four billion subtrees. */
    private static final int KEPT_DEPTH_MAX = 8;

    /** An upper bound of the depth, which only a split of the root can increase. Infinite until the depth has been measured. */
    private long depthBound = Integer.MAX_VALUE;

    /**
     * A subtree that is kept whole.
     *
     * @param separator the key between this subtree and the one before it; unused for the first
     * @param root supplies the page; a leaf is read only if it gets a new parent
     */
    private record Subtree(String separator, Supplier<Page<String, byte[]>> root) {}

    static final class Builder extends MVMap.BasicBuilder<BalancedMap, String, byte[]> {
        Builder() {
            setKeyType(new CheckedTypes.Keys());
            setValueType(new CheckedTypes.Values());
        }

        @Override
        protected BalancedMap create(Map<String, Object> config) {
            return new BalancedMap(config, this);
        }
    }

    private BalancedMap(Map<String, Object> config, Builder types) {
        super(config, types.getKeyType(), types.getValueType());
    }

    @Override
    public byte @Nullable [] put(String key, byte[] value) {
        int childrenBefore = getRootPage().getRawChildPageCount();
        byte[] previous = super.put(key, value);
        if (childrenBefore != 2 && getRootPage().getRawChildPageCount() == 2) {
            depthBound++;
        }
        return previous;
    }

    /** Reduces the depth if it may exceed {@link #DEPTH_MAX}. That reads all inner pages. If it throws, the map is unchanged. */
    void rebalance() throws DamagedStateException {
        if (depthBound > DEPTH_MAX) {
            Cut cut = new Cut(getRootPage());
            depthBound = cut.depth < REBUILT_DEPTH_MIN ? cut.depth : replaceTop(cut);
        }
    }

    /** Returns an upper bound of the new depth. */
    private int replaceTop(Cut cut) {
        int depth = KEPT_DEPTH_MAX;
        List<Subtree> level = cut.subtrees;
        for (; level.size() > 1; depth++) {
            level = parentsOf(level);
        }
        Page<String, byte[]> top = level.get(0).root.get();
        RootReference<String, byte[]> old = getRoot();
        Invariant.check(updateRoot(old, top, 1), "only the store thread may change table %s", getName());
        cut.top.forEach(page -> registerUnsavedMemory(page.removePage(old.version)));
        return depth;
    }

    /** Distributes the subtrees evenly over as few pages as possible. */
    private List<Subtree> parentsOf(List<Subtree> subtrees) {
        long count = subtrees.size();
        long pages = (count - 1) / store.getKeysPerPage() + 1;
        List<Subtree> parents = new ArrayList<>();
        for (long i = 0; i < pages; i++) {
            parents.add(parentOf(subtrees.subList((int) (count * i / pages), (int) (count * (i + 1) / pages))));
        }
        return parents;
    }

    private Subtree parentOf(List<Subtree> children) {
        String[] separators = children.stream().skip(1).map(Subtree::separator).toArray(String[]::new);
        Page.PageReference<String, byte[]>[] references = Page.createRefStorage(children.size());
        long rows = 0;
        for (int i = 0; i < references.length; i++) {
            Page<String, byte[]> child = children.get(i).root.get();
            references[i] = new Page.PageReference<>(child);
            rows += child.getTotalCount();
        }
        Page<String, byte[]> parent = Page.createNode(this, separators, references, rows, 0);
        registerUnsavedMemory(parent.getMemory());
        return new Subtree(children.get(0).separator, () -> parent);
    }

    /** Divides a tree into the largest subtrees that are at most {@link #KEPT_DEPTH_MAX} deep, and the pages above them. Reads no leaf. */
    private static final class Cut {
        final List<Page<String, byte[]>> top = new ArrayList<>();

        /** In key order. */
        final List<Subtree> subtrees = new ArrayList<>();

        int depth;

        private final PagePath path = new PagePath();

        /** For each page of the path, the index of its first subtree. */
        private final Deque<Integer> firstSubtrees = new ArrayDeque<>();

        /** The pages of the path down to this depth belong to the top. */
        private int topDepth;

        private String separator = "";

        Cut(Page<String, byte[]> root) throws DamagedStateException {
            if (!root.isLeaf()) {
                enter(root);
            }
            while (path.depth() > 0) {
                if (path.hasNextChild()) {
                    visit(path.page(), path.nextChild());
                } else {
                    leave(path.page());
                }
            }
        }

        private void visit(Page<String, byte[]> parent, int child) throws DamagedStateException {
            separator = child == 0 ? separator : parent.getKey(child - 1);
            long position = parent.getChildPagePos(child);
            // The position of a changed page does not tell its kind, but the page is in memory.
            if (DataUtils.isPageSaved(position)
                    ? DataUtils.isLeafPosition(position)
                    : parent.getChildPage(child).isLeaf()) {
                subtrees.add(new Subtree(separator, () -> parent.getChildPage(child)));
            } else {
                enter(parent.getChildPage(child));
            }
        }

        private void enter(Page<String, byte[]> page) throws DamagedStateException {
            path.enter(page, 0);
            firstSubtrees.push(subtrees.size());
            depth = Math.max(depth, path.depth());
            topDepth = Math.max(topDepth, path.depth() - KEPT_DEPTH_MAX);
        }

        private void leave(Page<String, byte[]> page) {
            List<Subtree> below = subtrees.subList(firstSubtrees.pop(), subtrees.size());
            if (path.depth() == topDepth) {
                topDepth--;
                top.add(page);
            } else {
                Subtree whole = new Subtree(below.get(0).separator, () -> page);
                below.clear();
                subtrees.add(whole);
            }
            path.leave();
        }
    }
}
