package io.fluxkeeper.core.tree;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reconstructs an earlier child listing by merging two disjoint sorted sequences: current and deleted names. */
final class EarlierNames implements Iterator<String> {
    private final Iterator<String> present;
    private final Set<String> leftOut;
    private final Iterator<String> gone;
    private @Nullable String nextPresent;
    private @Nullable String nextGone;

    EarlierNames(Iterator<String> present, Set<String> leftOut, Iterator<String> gone) {
        this.present = present;
        this.leftOut = leftOut;
        this.gone = gone;
        advancePresent();
        nextGone = gone.hasNext() ? gone.next() : null;
    }

    @Override
    public boolean hasNext() {
        return nextPresent != null || nextGone != null;
    }

    @Override
    public String next() {
        String ofPresent = nextPresent;
        String ofGone = nextGone;
        if (ofPresent != null && (ofGone == null || ofPresent.compareTo(ofGone) < 0)) {
            advancePresent();
            return ofPresent;
        }
        if (ofGone == null) {
            throw new NoSuchElementException();
        }
        nextGone = gone.hasNext() ? gone.next() : null;
        return ofGone;
    }

    private void advancePresent() {
        nextPresent = null;
        while (nextPresent == null && present.hasNext()) {
            String name = present.next();
            nextPresent = leftOut.contains(name) ? null : name;
        }
    }
}
