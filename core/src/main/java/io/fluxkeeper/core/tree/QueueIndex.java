package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.layout.Avoidance;
import io.fluxkeeper.core.layout.QueueLayout;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how far each queue has been scanned, so that a claim does not pass all running jobs again. This is only a cache:
 * its results depend on the znodes alone, so a peer may drop it at any time.
 */
final class QueueIndex {
    /** The cache is dropped when its estimated heap exceeds this. */
    private static final long BYTES_MAX = 4 << 20;

    private static final int ENTRY_BYTES = 200;

    /** A ready element without a claim. */
    record Unclaimed(String name, Avoidance avoidance) {}

    private final ZnodeTree tree;

    /** Each cursor is listed under the directory of its ready elements, and under that of its claims. */
    private final Map<String, Cursor> cursors = new HashMap<>();

    private long bytes;

    QueueIndex(ZnodeTree tree) {
        this.tree = tree;
    }

    /** Called while a transaction is half installed, so it must not read the tree. */
    void changed(String path, @Nullable Znode before, @Nullable Znode after) {
        if (cursors.isEmpty() || (before == null) == (after == null) || !QueueLayout.mayBeElementOrClaim(path)) {
            return;
        }
        String directory = ZnodeTree.parentOf(path);
        Cursor cursor = cursors.get(directory);
        if (cursor != null) {
            boolean isElement = directory.equals(cursor.ready);
            cursor.changed(path.substring(directory.length() + 1), isElement == (after != null));
            dropIfFull();
        }
    }

    /** Returns the unclaimed elements in order. The iterator is valid until the tree changes or this method is called again. */
    Iterator<Unclaimed> unclaimed(QueueLayout queue) {
        dropIfFull();
        Cursor cursor = cursors.get(queue.ready().value());
        if (cursor == null) {
            cursor = new Cursor(queue);
            cursors.put(cursor.ready, cursor);
            cursors.put(cursor.claims, cursor);
            bytes += bytesOf(cursor.ready) + bytesOf(cursor.claims);
        }
        return cursor.iterator();
    }

    private void dropIfFull() {
        if (bytes > BYTES_MAX) {
            cursors.clear();
            bytes = 0;
        }
    }

    private static int bytesOf(String name) {
        return ENTRY_BYTES + name.length();
    }

    /** Every unclaimed element up to {@link #scanned} is in {@link #known} or {@link #unchecked}. */
    private final class Cursor {
        /** How many unclaimed elements one scan finds, so that they share the cost of its seeks. */
        private static final int READ_AHEAD = 32;

        private final String ready;
        private final String claims;
        private final TreeMap<String, Unclaimed> known = new TreeMap<>();
        private final TreeSet<String> unchecked = new TreeSet<>();
        private String scanned = "";

        Cursor(QueueLayout queue) {
            ready = queue.ready().value();
            claims = queue.claims().value();
        }

        void changed(String name, boolean mayBeUnclaimed) {
            if (name.compareTo(scanned) > 0) {
                return;
            }
            if (known.remove(name) != null || unchecked.remove(name)) {
                bytes -= bytesOf(name);
            }
            if (mayBeUnclaimed) {
                unchecked.add(name);
                bytes += bytesOf(name);
            }
        }

        Iterator<Unclaimed> iterator() {
            for (String name : unchecked) {
                bytes -= bytesOf(name);
                if (tree.get(ready + '/' + name) != null && tree.get(claims + '/' + name) == null) {
                    add(name);
                }
            }
            unchecked.clear();
            return new Iterator<>() {
                private Iterator<Unclaimed> part = known.values().iterator();

                @Override
                public boolean hasNext() {
                    if (!part.hasNext()) {
                        part = scanOn();
                    }
                    return part.hasNext();
                }

                @Override
                public Unclaimed next() {
                    if (!hasNext()) {
                        throw new NoSuchElementException();
                    }
                    return part.next();
                }
            };
        }

        private Iterator<Unclaimed> scanOn() {
            String from = scanned;
            // Both scans read only keys, so neither invalidates the other.
            Iterator<String> elements = tree.scans().childNames(ready, from);
            if (!elements.hasNext()) {
                return Collections.emptyIterator();
            }
            Iterator<String> claimed = tree.scans().childNames(claims, from);
            String claim = "";
            for (int found = 0; found < READ_AHEAD && elements.hasNext(); ) {
                scanned = elements.next();
                while (claim.compareTo(scanned) < 0 && claimed.hasNext()) {
                    claim = claimed.next();
                }
                if (!claim.equals(scanned)) {
                    add(scanned);
                    found++;
                }
            }
            bytes += scanned.length() - from.length();
            return known.tailMap(from, false).values().iterator();
        }

        private void add(String name) {
            known.put(name, new Unclaimed(name, Avoidance.in(name)));
            bytes += bytesOf(name);
        }
    }
}
