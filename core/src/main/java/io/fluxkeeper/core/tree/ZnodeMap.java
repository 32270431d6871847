package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.znode.Acl;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps paths to znodes. All znodes are packed into {@link Pages}, behind a write-back cache of unpacked entries, so a
 * znode in frequent use costs one hash lookup. Creates, deletes and ACL changes go straight to the pages, whose keys
 * and ACL ids are therefore always current. Not thread-safe, even for reads.
 */
final class ZnodeMap {
    private final Pages pages = new Pages();
    private final SharedAcls acls = new SharedAcls();
    private final Map<String, byte[]> largeValues = new HashMap<>();
    private final ZnodeRecord records = new ZnodeRecord(acls, largeValues);
    private final EntryCache cache;
    private final ListingCache listings;

    /** The cached entries whose packed record is out of date. */
    private final Set<ZnodeEntry> stale = new LinkedHashSet<>();

    /** The most recent path that a lookup did not find. Cached because a create looks up its path several times. */
    private @Nullable String lastAbsent;

    ZnodeMap(LongSupplier cacheBytes) {
        this(cacheBytes, 0);
    }

    /** @param listingBytes how much of {@code cacheBytes} the cached listings may take */
    ZnodeMap(LongSupplier cacheBytes, long listingBytes) {
        listings = new ListingCache(listingBytes);
        cache = new EntryCache(() -> cacheBytes.getAsLong() - listings.bytes(), this::writeBack);
    }

    int size() {
        return pages.size();
    }

    /** The heap used by the keys and the shared ACLs. {@link ZnodeEntry#ownBytes} counts the rest of each znode. */
    long sharedBytes() {
        return pages.keyHeapBytes() + acls.heapBytes();
    }

    long cacheBytes() {
        return cache.bytes() + listings.bytes();
    }

    ListingCache listings() {
        return listings;
    }

    boolean hasAcl(@Nullable List<Acl> acl) {
        return acls.contains(acl);
    }

    SharedAcls acls() {
        return acls;
    }

    /**
     * Returns the pages that hold the packed znodes. Their keys are always current. Their values may be stale, so call
     * {@link #writeBackAll} before reading a value.
     */
    Pages pages() {
        return pages;
    }

    /** Returns the cached entry of the path, unpacking it if necessary; null if the znode does not exist. */
    @Nullable ZnodeEntry get(String path) {
        ZnodeEntry entry = cache.get(path);
        if (entry != null || path.equals(lastAbsent)) {
            return entry;
        }
        PageCursor record = pages.find(PathKeys.of(path));
        if (record == null) {
            lastAbsent = path;
            return null;
        }
        entry = records.unpack(path, record);
        cache.add(entry, false);
        return entry;
    }

    /**
     * Returns the cached entry for the same znode, reloading it if the given entry was evicted. Only a cached entry may
     * be changed.
     */
    ZnodeEntry cached(ZnodeEntry entry) {
        return entry.cached ? entry : Invariant.present(get(entry.path), "%s is not in the tree", entry.path);
    }

    /**
     * Returns the parent's entry; null for the root. Also null if the transaction being installed has already removed
     * the parent.
     */
    @Nullable ZnodeEntry parentOf(ZnodeEntry entry) {
        ZnodeEntry parent = entry.parent;
        if ((parent == null || !parent.cached) && entry.path.length() > 1) {
            parent = get(ZnodeTree.parentOf(entry.path));
            entry.parent = entry.cached ? parent : null;
        }
        return parent;
    }

    /** Adds a znode, and caches it until its row is flushed. The caller must make the entry dirty. */
    ZnodeEntry add(String path, Znode znode, long hash) {
        ZnodeEntry entry = addUncached(path, znode, hash);
        cache.add(entry, true);
        return entry;
    }

    ZnodeEntry addUncached(String path, Znode znode, long hash) {
        ZnodeEntry entry = new ZnodeEntry(path, znode, hash, acls.acquire(znode.acl()), 0);
        Invariant.check(pages.put(PathKeys.of(path), records.pack(entry)), "cannot add %s: it already exists", path);
        updateLargeValue(path, null, znode);
        lastAbsent = null;
        listings.childChanged(path);
        return entry;
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged ACL is always the same instance
    void replace(ZnodeEntry entry, Znode znode, long hash) {
        int before = entry.aclId;
        if (znode.acl() != entry.znode.acl()) {
            entry.aclId = acls.acquire(znode.acl());
            acls.release(before);
        }
        updateLargeValue(entry.path, entry.znode, znode);
        entry.znode = znode;
        entry.hash = hash;
        changed(entry);
        if (entry.aclId != before) {
            writeBack(entry);
        }
    }

    void prefetch(List<String> paths) {
        cache.prefetch(paths);
    }

    /** Notes that a cached entry has changed. */
    void changed(ZnodeEntry entry) {
        if (!entry.stale) {
            entry.stale = true;
            stale.add(entry);
        }
    }

    void remove(ZnodeEntry entry) {
        Invariant.check(pages.remove(PathKeys.of(entry.path)), "cannot remove %s: it is not in the tree", entry.path);
        clearStale(entry);
        cache.remove(entry);
        listings.childChanged(entry.path);
        acls.release(entry.aclId);
        updateLargeValue(entry.path, entry.znode, null);
    }

    /** Notes that the entry is no longer dirty, so that it may be evicted. */
    void flushed(ZnodeEntry entry) {
        cache.flushed(entry);
    }

    /** Brings all packed records up to date. */
    void writeBackAll() {
        while (!stale.isEmpty()) {
            writeBack(stale.iterator().next());
        }
    }

    /**
     * Returns the entry at the cursor without adding it to the cache. Adding it could evict another entry, which could
     * change the pages and invalidate the cursor.
     */
    ZnodeEntry unpack(PageCursor record) {
        String path = PathKeys.pathOf(record.key(), record.keyLength());
        ZnodeEntry entry = cache.get(path);
        return entry == null ? records.unpack(path, record) : entry;
    }

    /** Unpacks every znode, in path order. For audits only. */
    Map<String, ZnodeEntry> unpackAll() {
        Map<String, ZnodeEntry> all = new LinkedHashMap<>();
        for (PageCursor record = pages.seek(new byte[0]); record.isOnRecord(); record.next()) {
            ZnodeEntry entry = unpack(record);
            all.put(entry.path, entry);
        }
        return all;
    }

    /** Throws if a shared ACL or a large value is still stored although no znode uses it. */
    void audit(Map<String, ZnodeEntry> all) {
        SharedAcls inUse = new SharedAcls();
        int large = 0;
        for (ZnodeEntry entry : all.values()) {
            Invariant.check(
                    Objects.equals(acls.get(entry.aclId), entry.znode.acl()),
                    "the ACL id of %s does not match its ACL",
                    entry.path);
            inUse.acquire(entry.znode.acl());
            large += ZnodeRecord.isLarge(entry.znode) ? 1 : 0;
        }
        Invariant.check(inUse.heapBytes() == acls.heapBytes(), "an ACL is still stored although no znode uses it");
        Invariant.check(large == largeValues.size(), "a large value is still stored although no znode uses it");
    }

    private void writeBack(ZnodeEntry entry) {
        if (entry.stale) {
            pages.put(PathKeys.of(entry.path), records.pack(entry));
            clearStale(entry);
        }
    }

    private void clearStale(ZnodeEntry entry) {
        if (entry.stale) {
            entry.stale = false;
            stale.remove(entry);
        }
    }

    private void updateLargeValue(String path, @Nullable Znode before, @Nullable Znode after) {
        if (after != null && ZnodeRecord.isLarge(after)) {
            largeValues.put(path, Objects.requireNonNull(after.data()));
        } else if (before != null && ZnodeRecord.isLarge(before)) {
            largeValues.remove(path);
        }
    }
}
