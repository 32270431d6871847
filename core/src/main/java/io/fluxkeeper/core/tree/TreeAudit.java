package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks that the indexes and counters of a {@link ZnodeTree} match its znodes. Visits every znode. */
final class TreeAudit {
    private final Map<String, ZnodeTree.Entry> entries;
    private final Map<SessionId, TreeSet<ZnodePath>> ephemerals;
    private final Set<String> emptyContainers;
    private final Set<ZnodeTree.Expiry> expiries;
    private int expiring;
    private long heapBytes;
    private int children;
    private int owned;
    private int emptyCount;

    TreeAudit(
            Map<String, ZnodeTree.Entry> entries,
            Map<SessionId, TreeSet<ZnodePath>> ephemerals,
            Set<String> emptyContainers,
            Set<ZnodeTree.Expiry> expiries) {
        this.entries = entries;
        this.ephemerals = ephemerals;
        this.emptyContainers = emptyContainers;
        this.expiries = expiries;
    }

    void run(long heapBytesKept) {
        entries.forEach(this::checkEntry);
        int indexed = ephemerals.values().stream().mapToInt(TreeSet::size).sum();
        Invariant.check(
                children == entries.size() - 1, "the tree has %s znodes but %s child links", entries.size(), children);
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

    private void checkEntry(String path, ZnodeTree.Entry entry) {
        Znode znode = entry.znode();
        Set<String> names = entry.children();
        Invariant.check(entry.path().equals(path), "znode %s is indexed under the wrong path %s", entry.path(), path);
        Invariant.check(names.size() == znode.numChildren(), "the child count of %s does not match its children", path);
        int ephemeralChildren = 0;
        for (String name : names) {
            ZnodeTree.Entry child = entries.get(ZnodeTree.childOf(path, name));
            Invariant.check(
                    child != null && child.parent() == entry,
                    "child %s of %s is missing or has another parent",
                    name,
                    path);
            ephemeralChildren += child != null && child.znode().isEphemeral() ? 1 : 0;
        }
        Invariant.check(
                ephemeralChildren == entry.ephemeralChildren(), "the ephemeral child count of %s is wrong", path);
        if (znode.isEphemeral()) {
            Set<ZnodePath> ofOwner = ephemerals.getOrDefault(znode.ephemeralOwner(), new TreeSet<>());
            Invariant.check(ofOwner.contains(new ZnodePath(path)), "%s is missing from the ephemeral index", path);
            owned++;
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
        children += names.size();
        heapBytes += entry.heapBytes();
    }
}
