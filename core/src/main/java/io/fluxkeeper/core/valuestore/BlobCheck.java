package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.BlobWriter;
import io.fluxkeeper.core.tree.ZnodeDataSource;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;

/** Verifies at startup that every blob referenced by a state is readable. Keeps none of them in memory. */
public final class BlobCheck {

    private final BlobFiles values;
    private final ZnodeTree tree;
    private final SortedSet<BlobRef> unreadable = new TreeSet<>();

    private BlobCheck(BlobFiles values, ZnodeTree tree) {
        this.values = values;
        this.tree = tree;
    }

    /**
     * Reads and verifies every blob in {@code blobRefs}.
     *
     * @param tree the tree of the state being checked. If a blob was declared lost earlier, this method marks it as
     *     lost in the tree
     */
    public static BlobCheck of(BlobFiles values, BlobRefCollector blobRefs, ZnodeTree tree) throws IOException {
        BlobCheck check = new BlobCheck(values, tree);
        byte[] bytes = new byte[0];
        for (BlobRef ref : blobRefs.sorted()) {
            bytes = bytes.length == ref.length() ? bytes : new byte[ref.length()];
            BlobFiles.Found found = values.read(ref, bytes);
            if (found == BlobFiles.Found.LOST) {
                tree.values().markLost(ref);
                values.damage().lost(ref);
            } else if (found == BlobFiles.Found.NOTHING) {
                check.unreadable.add(ref);
            }
        }
        return check;
    }

    public boolean isPassed() {
        return unreadable.isEmpty();
    }

    /** Returns an error message about the unreadable blobs, without a trailing period. */
    public String describe() {
        return "Data files are damaged or incomplete: cannot read " + ZnodeDataSource.describe(tree, unreadable);
    }

    /** Queues the unreadable blobs to be fetched from other peers. */
    public void requestRepair() {
        unreadable.forEach(values.damage()::unreadable);
    }

    /** Durably marks the unreadable blobs as lost. The znodes that refer to them are kept. */
    public void declareLost() throws IOException {
        try (BlobWriter writer = values.writer()) {
            for (BlobRef ref : unreadable) {
                writer.add(ref, new byte[0]);
                tree.values().markLost(ref);
            }
            writer.publish();
        }
    }
}
