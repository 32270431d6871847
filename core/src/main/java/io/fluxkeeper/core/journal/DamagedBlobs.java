package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.value.BlobRef;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Tracks the unreadable blobs that this peer's state or log needs. This list is not persisted, because every startup
 * checks all blobs. Thread-safe, and never blocks on disk I/O.
 */
public final class DamagedBlobs {
    private final TreeMap<BlobRef, BlobCondition> conditions = new TreeMap<>();
    private BiConsumer<BlobRef, BlobCondition> listener = (ref, condition) -> {};
    private long repaired;

    /**
     * Registers the listener, and calls it for every blob that is already damaged or lost. After that, the listener is
     * called for each change. It runs under this object's lock, so it sees the changes in order.
     */
    public synchronized void reportTo(BiConsumer<BlobRef, BlobCondition> newListener) {
        listener = newListener;
        conditions.forEach(listener);
    }

    public synchronized BlobCondition conditionOf(BlobRef ref) {
        return conditions.getOrDefault(ref, BlobCondition.INTACT);
    }

    /**
     * Records a failed read. The listener is notified even if the blob is already known to be damaged. A repeated
     * failure shows that a reader is waiting for the blob, so the repair can fetch that blob first.
     */
    public synchronized BlobCondition unreadable(BlobRef ref) {
        if (conditionOf(ref) != BlobCondition.LOST) {
            set(ref, BlobCondition.DAMAGED);
        }
        return conditionOf(ref);
    }

    /** Marks a blob as lost because no reachable peer has it. Has no effect if it has been repaired meanwhile. */
    public synchronized void markLostIfDamaged(BlobRef ref) {
        if (conditionOf(ref) == BlobCondition.DAMAGED) {
            set(ref, BlobCondition.LOST);
        }
    }

    /**
     * Marks a blob as lost. Called when a blob file holds a loss marker in place of the blob's data, which means that
     * some peer declared the blob lost earlier.
     */
    public synchronized void lost(BlobRef ref) {
        set(ref, BlobCondition.LOST);
    }

    /** Records that an intact copy is durable. */
    public synchronized void repaired(BlobRef ref) {
        if (forget(ref)) {
            repaired++;
        }
    }

    /** Stops tracking the damaged or lost blobs that are no longer needed. */
    public synchronized void retain(Predicate<BlobRef> needed) {
        for (BlobRef ref : List.copyOf(conditions.keySet())) {
            if (!needed.test(ref)) {
                forget(ref);
            }
        }
    }

    public synchronized long count(BlobCondition condition) {
        return conditions.values().stream().filter(condition::equals).count();
    }

    /** The number of blobs repaired since this process started. */
    public synchronized long repairedCount() {
        return repaired;
    }

    private void set(BlobRef ref, BlobCondition condition) {
        conditions.put(ref, condition);
        listener.accept(ref, condition);
    }

    private boolean forget(BlobRef ref) {
        boolean known = conditions.remove(ref) != null;
        if (known) {
            listener.accept(ref, BlobCondition.INTACT);
        }
        return known;
    }
}
