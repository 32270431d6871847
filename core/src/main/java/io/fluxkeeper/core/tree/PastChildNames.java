package io.fluxkeeper.core.tree;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reconstructs an earlier child listing by merging two disjoint sorted sequences: current and deleted names. */
final class PastChildNames implements Iterator<String> {
    private final Iterator<String> present;
    private final Set<String> createdSince;
    private final Iterator<String> deletedSince;
    private @Nullable String nextPresent;
    private @Nullable String nextDeleted;

    PastChildNames(Iterator<String> present, Set<String> createdSince, Iterator<String> deletedSince) {
        this.present = present;
        this.createdSince = createdSince;
        this.deletedSince = deletedSince;
        advancePresent();
        nextDeleted = deletedSince.hasNext() ? deletedSince.next() : null;
    }

    @Override
    public boolean hasNext() {
        return nextPresent != null || nextDeleted != null;
    }

    @Override
    public String next() {
        String presentName = nextPresent;
        String deletedName = nextDeleted;
        if (presentName != null && (deletedName == null || presentName.compareTo(deletedName) < 0)) {
            advancePresent();
            return presentName;
        }
        if (deletedName == null) {
            throw new NoSuchElementException();
        }
        nextDeleted = deletedSince.hasNext() ? deletedSince.next() : null;
        return deletedName;
    }

    private void advancePresent() {
        nextPresent = null;
        while (nextPresent == null && present.hasNext()) {
            String name = present.next();
            nextPresent = createdSince.contains(name) ? null : name;
        }
    }
}
