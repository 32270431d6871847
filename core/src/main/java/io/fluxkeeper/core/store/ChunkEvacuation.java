package io.fluxkeeper.core.store;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.Page;
import org.h2.mvstore.SFChunk;
import org.jspecify.annotations.Nullable;

/**
 * Moves the live pages out of some chunks, over as many commits as it takes. MVStore can only move a chunk as a whole, which need not fit
 * into the heap. So this class finds the chunks' leaves through the pages above them. The leaves
 * go in key order, which lets them share the upper pages that must be rewritten with them.
 */
final class ChunkEvacuation {
    /** Rewrites a row's page with the value that the row has. Even a damaged key therefore changes no row. */
    private static final MVMap.DecisionMaker<Object> REWRITE = new MVMap.DecisionMaker<>() {
        @Override
        public MVMap.Decision decide(@Nullable Object existing, Object provided) {
            return existing == null ? MVMap.Decision.ABORT : MVMap.Decision.PUT;
        }

        @Override
        public <T> T selectValue(T existing, T provided) {
            return existing;
        }
    };

    private final StateFile file;
    private final Map<Integer, SFChunk> chunks = new HashMap<>();
    private final Deque<BalancedMap> remainingTables;

    /** Where the search of the first remaining table continues; null at its start. */
    private @Nullable String nextKey;

    private long budget;

    ChunkEvacuation(StateFile file, Collection<SFChunk> chosen, Collection<BalancedMap> tables) {
        this.file = file;
        chosen.forEach(chunk -> chunks.put(chunk.id, chunk));
        this.remainingTables = new ArrayDeque<>(tables);
    }

    /** Whether all tables have been searched. {@link #finish} is then due, after a commit. */
    boolean isSearched() {
        return remainingTables.isEmpty();
    }

    /** Moves the few remaining pages, which belong to MVStore's own maps. Returns the ids of the chunks. */
    Set<Integer> finish(int bytesMax) {
        file.rewrite(chunks.values(), bytesMax);
        return chunks.keySet();
    }

    /** Reads and rewrites pages of about this size. */
    void step(long bytesMax) throws DamagedStateException {
        budget = bytesMax;
        while (budget > 0 && !isSearched()) {
            String fromKey = nextKey;
            nextKey = move(remainingTables.element().getRootPage(), 0, fromKey, false);
            if (nextKey == null) {
                remainingTables.remove();
            } else if (fromKey != null && nextKey.compareTo(fromKey) <= 0) {
                throw new DamagedStateException("the keys of a table are out of order");
            }
        }
    }

    /**
     * Returns the key at which the budget ran out; null if the page is done.
     *
     * @param forAncestor whether a page above must move, which it does only together with a leaf
     */
    private @Nullable String move(Page<String, byte[]> page, int depth, @Nullable String fromKey, boolean forAncestor)
            throws DamagedStateException {
        if (depth > BalancedMap.DEPTH_MAX) { // the commit has rebalanced the tables
            throw new DamagedStateException("the pages of a table form a cycle");
        }
        budget -= DataUtils.getPageMaxLength(page.getPos());
        boolean moves = forAncestor || isChosen(page.getPos());
        if (page.isLeaf()) {
            if (moves && page.getKeyCount() > 0) {
                page.map.operate(page.getKey(0), page.getValue(0), REWRITE);
            }
            return null;
        }
        int first = PagePath.childWith(fromKey, page);
        int carrier = moves ? carrierOf(page, first) : -1;
        for (int child = first; child <= page.getKeyCount(); child++) {
            if (child > first && budget <= 0) {
                return page.getKey(child - 1);
            }
            long position = page.getChildPagePos(child);
            // The position of a changed page does not tell its kind.
            boolean isLeaf = DataUtils.isPageSaved(position) && DataUtils.isLeafPosition(position);
            if (!isLeaf || child == carrier || isChosen(position)) {
                String stoppedAt =
                        move(page.getChildPage(child), depth + 1, child == first ? fromKey : null, child == carrier);
                if (stoppedAt != null) {
                    return stoppedAt;
                }
            }
        }
        return null;
    }

    /** The child that takes its parent along: one that moves anyway, or else the first. */
    private int carrierOf(Page<String, byte[]> page, int first) {
        for (int child = first; child <= page.getKeyCount(); child++) {
            if (isChosen(page.getChildPagePos(child))) {
                return child;
            }
        }
        return first;
    }

    private boolean isChosen(long position) {
        return DataUtils.isPageSaved(position) && chunks.containsKey(DataUtils.getPageChunkId(position));
    }
}
