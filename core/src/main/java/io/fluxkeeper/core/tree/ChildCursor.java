package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.BinaryWriter;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the sorted names of a znode's children from the pages of the tree or of a {@link SubtreeSnapshot}. Within a
 * page, it compares no keys: the length of the prefix that a key shares with its predecessor tells whether it belongs to
 * a child, to a deeper descendant, or to neither.
 */
public final class ChildCursor implements Iterator<String> {
    private final PageCursor record;

    /** The tree's pages; null for a snapshot, which already omits the pages that hold no child. */
    private final @Nullable Pages pages;

    /** The offset of the child's name in its key. */
    private final int nameStart;

    private final byte[] end;
    private boolean onChild;
    private int pagesRead;

    /** @param record on the first record to consider, which must sort after the parent's */
    ChildCursor(PageCursor record, @Nullable Pages pages, byte[] end) {
        this.record = record;
        this.pages = pages;
        this.nameStart = end.length;
        this.end = end;
        findChild();
    }

    @Override
    public boolean hasNext() {
        return onChild;
    }

    @Override
    public String next() {
        String name = new String(record.key(), nameStart, nextLength(), StandardCharsets.UTF_8);
        skip();
        return name;
    }

    /** The length of the next name in UTF-8 bytes. */
    public int nextLength() {
        if (!onChild) {
            throw new NoSuchElementException();
        }
        return record.keyLength() - nameStart;
    }

    /** Like {@code out.writeString(next())}, without creating a string. */
    public void copyNext(BinaryWriter out) {
        int length = nextLength();
        out.writeInt(length).writeRaw(record.key(), nameStart, length);
        skip();
    }

    /** Skips the next name, which must exist. */
    public void skip() {
        int childEnd = record.keyLength();
        do {
            record.nextInPage();
        } while (record.isOnRecord() && record.shared >= childEnd && record.key()[childEnd] == PathKeys.SLASH);
        if (record.isOnRecord()) {
            // A znode precedes its descendants, so the first key after a child's subtree cannot be a grandchild's.
            onChild = record.shared >= nameStart;
        } else {
            pagesRead++;
            record.skipExhaustedPages();
            findChild();
        }
    }

    /** How often the cursor has reached the end of a page. This measures its work, whatever the size of the records. */
    public int pagesRead() {
        return pagesRead;
    }

    /** Moves to the first child at or after the current record. */
    private void findChild() {
        while (record.isBelow(end)) {
            int slash = PathKeys.indexOfSlash(record.key(), nameStart, record.keyLength());
            if (slash < 0) {
                onChild = true;
                return;
            } else if (pages == null) {
                record.next();
            } else {
                pages.seek(record, PathKeys.endOf(record.key(), slash));
            }
        }
        onChild = false;
    }
}
