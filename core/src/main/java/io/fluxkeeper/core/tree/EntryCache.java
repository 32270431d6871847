package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.PackedAcl;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of recently used znodes in unpacked form, with second-chance (CLOCK) eviction. Dirty entries are never
 * evicted; the checkpointer limits their number.
 *
 * <p>A large cache admits only znodes that are missed repeatedly. Under scattered access, it would otherwise keep every
 * entry just long enough for the garbage collector to copy it into the old generation, and hardly ever hit.
 */
final class EntryCache {
    /**
     * The fixed heap cost of a cached znode: the entry and znode objects, the map node, the queue slot, the path's
     * string object and the data's array header.
     */
    private static final int ENTRY_BYTES = 256;

    /** Up to this many entries, the cache admits every znode. A power of two. */
    static final int ADMITTED_FREELY = 1 << 14;

    /** How many entries that were not admitted stay for a moment, because a request looks its znode up repeatedly. */
    static final int PASSING_MAX = 256;

    private final LongSupplier bytesMax;
    private final Consumer<ZnodeEntry> beforeEviction;
    private final Map<String, ZnodeEntry> byPath = new HashMap<>();

    /**
     * The eviction queue, oldest first. An entry that was removed from the cache still counts towards the cache's size
     * until it leaves this queue.
     */
    private final ArrayDeque<ZnodeEntry> queue = new ArrayDeque<>();

    /** The entries that were not admitted, oldest first. */
    private final ArrayDeque<ZnodeEntry> passing = new ArrayDeque<>();

    /** The hashes of paths that were recently not admitted. Empty until the cache is large. */
    private int[] missed = {};

    private long bytes;

    /** Keeps the compiler from removing the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int prefetched;

    EntryCache(LongSupplier bytesMax, Consumer<ZnodeEntry> beforeEviction) {
        this.bytesMax = bytesMax;
        this.beforeEviction = beforeEviction;
    }

    @Nullable ZnodeEntry get(String path) {
        ZnodeEntry entry = byPath.get(path);
        if (entry != null) {
            entry.used = true;
        }
        return entry;
    }

    /** The hashes are computed first, so that the loop of lookups is short enough for the processor to overlap several. */
    void prefetch(List<String> paths) {
        int sum = 0;
        for (int i = 0; i < paths.size(); i++) {
            sum += paths.get(i).hashCode();
        }
        for (int i = 0; i < paths.size(); i++) {
            ZnodeEntry entry = byPath.get(paths.get(i));
            // A znode is larger than a cache line, and the JVM puts these two fields at its opposite ends.
            sum += entry == null ? 0 : entry.znode.dataLength() + entry.znode.numChildren();
        }
        prefetched = sum;
    }

    /**
     * Adds an entry. The entry stays cached at least until the next call of this method or {@link #flushed}.
     *
     * @param created whether the znode is new; the caller must then make the entry dirty
     */
    void add(ZnodeEntry entry, boolean created) {
        trim();
        byPath.put(entry.path, entry);
        entry.cached = true;
        if (created) {
            return;
        }
        if (queue.size() < ADMITTED_FREELY || wasMissedRecently(entry.path)) {
            charge(entry);
        } else {
            letPass(entry);
        }
    }

    /** Also records this miss. */
    private boolean wasMissedRecently(String path) {
        if (missed.length == 0) {
            missed = new int[ADMITTED_FREELY];
        }
        int hash = path.hashCode();
        int slot = (hash ^ hash >>> Short.SIZE) & (missed.length - 1);
        boolean again = missed[slot] == hash;
        missed[slot] = hash;
        return again;
    }

    private void letPass(ZnodeEntry entry) {
        entry.passing = true;
        passing.add(entry);
        if (passing.size() > PASSING_MAX) {
            ZnodeEntry oldest = passing.remove();
            if (oldest.cached && !oldest.dirty) {
                evict(oldest);
            }
        }
    }

    void remove(ZnodeEntry entry) {
        byPath.remove(entry.path);
        entry.cached = false;
        entry.parent = null; // otherwise a cached child would keep all its evicted ancestors in memory
        if (queue.size() > 2 * byPath.size()) {
            purge();
        }
    }

    /**
     * Drops removed entries from the eviction queue. They would otherwise fill the cache's budget when many znodes are
     * created and deleted.
     */
    private void purge() {
        for (int left = queue.size(); left > 0; left--) {
            ZnodeEntry oldest = dequeue();
            if (oldest.cached) {
                charge(oldest);
            }
        }
    }

    private ZnodeEntry dequeue() {
        ZnodeEntry oldest = queue.remove();
        bytes -= oldest.weight;
        oldest.weight = 0;
        return oldest;
    }

    long bytes() {
        return bytes;
    }

    /**
     * Makes an entry evictable after its row was flushed, and updates the cache's size. A new znode that has not been
     * used yet is evicted at once, so that a bulk load does not fill the cache. So is one that was not admitted.
     */
    void flushed(ZnodeEntry entry) {
        if (entry.passing || entry.weight == 0 && !entry.used) {
            evict(entry);
        } else {
            charge(entry);
            trim();
        }
    }

    private void charge(ZnodeEntry entry) {
        if (entry.weight == 0) {
            queue.add(entry);
        }
        long weight = (long) ENTRY_BYTES
                + entry.path.length()
                + entry.znode.heldBytes()
                + PackedAcl.heapBytes(entry.znode.acl());
        bytes += weight - entry.weight;
        entry.weight = weight;
    }

    private void trim() {
        for (long limit = bytesMax.getAsLong(); bytes > limit; ) {
            ZnodeEntry oldest = dequeue();
            if (!oldest.cached || oldest.dirty) {
                continue;
            }
            if (oldest.used) {
                oldest.used = false;
                charge(oldest);
            } else {
                evict(oldest);
            }
        }
    }

    private void evict(ZnodeEntry entry) {
        beforeEviction.accept(entry);
        remove(entry);
    }
}
