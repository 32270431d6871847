package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks that the indexes and counters of a {@link ZnodeTree} match its znodes. Visits every znode. */
final class TreeAudit {
    private final Map<String, ZnodeEntry> entries;
    private final Map<SessionId, TreeSet<ZnodePath>> ephemerals;
    private final Set<String> emptyContainers;
    private final Set<ZnodeTree.Expiry> expiries;
    private final ShapeCheck shape = new ShapeCheck();
    private final Map<String, Integer> ephemeralChildren = new HashMap<>();
    private int expiring;
    private long heapBytes;
    private long rowBytes;
    private int owned;
    private int emptyCount;

    TreeAudit(
            Map<String, ZnodeEntry> entries,
            Map<SessionId, TreeSet<ZnodePath>> ephemerals,
            Set<String> emptyContainers,
            Set<ZnodeTree.Expiry> expiries) {
        this.entries = entries;
        this.ephemerals = ephemerals;
        this.emptyContainers = emptyContainers;
        this.expiries = expiries;
    }

    void run(long heapBytesKept, long rowBytesKept) {
        entries.forEach(this::checkEntry);
        int indexed = ephemerals.values().stream().mapToInt(TreeSet::size).sum();
        requireNone(shape.finish());
        entries.forEach((path, entry) -> Invariant.check(
                ephemeralChildren.getOrDefault(path, 0) == entry.ephemeralChildren,
                "the ephemeral child count of %s is wrong",
                path));
        Invariant.check(
                rowBytes == rowBytesKept,
                "the znode rows take %s bytes, but their size counter records %s",
                rowBytes,
                rowBytesKept);
        Invariant.check(owned == indexed, "%s znodes are ephemeral, but the ephemeral index lists %s", owned, indexed);
        Invariant.check(
                emptyCount == emptyContainers.size(),
                "%s containers are empty, but the empty container index lists %s",
                emptyCount,
                emptyContainers.size());
        Invariant.check(
                expiring == expiries.size(),
                "%s znodes can expire, but the TTL index lists %s",
                expiring,
                expiries.size());
        Invariant.check(
                heapBytes == heapBytesKept,
                "the tree uses %s bytes of heap, but its size counter records %s",
                heapBytes,
                heapBytesKept);
    }

    private static void requireNone(@Nullable String problem) {
        if (problem != null) {
            throw new Invariant.Broken("the tree is inconsistent: " + problem);
        }
    }

    private void checkEntry(String path, ZnodeEntry entry) {
        Znode znode = entry.znode;
        requireNone(shape.add(path, znode));
        if (znode.isEphemeral()) {
            Set<ZnodePath> ofOwner = ephemerals.getOrDefault(znode.ephemeralOwner(), new TreeSet<>());
            Invariant.check(ofOwner.contains(new ZnodePath(path)), "%s is missing from the ephemeral index", path);
            owned++;
            ephemeralChildren.merge(ZnodeTree.parentOf(path), 1, Integer::sum);
        }
        if (znode.isEmptiedContainer()) {
            Invariant.check(emptyContainers.contains(path), "%s is missing from the empty container index", path);
            emptyCount++;
        }
        Long expiresAt = znode.expiresAt();
        if (expiresAt != null) {
            Invariant.check(
                    expiries.contains(new ZnodeTree.Expiry(expiresAt, path)), "%s is missing from the TTL index", path);
            expiring++;
        }
        heapBytes += entry.ownBytes();
        rowBytes += ZnodeHeap.rowBytes(path, znode);
    }
}
