package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.QuotaUse;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tree's quotas and their usage. A quota counts its whole subtree, including parts that have a nested quota. This
 * index is derived from the znodes and updated on every change; it is not persisted.
 */
public final class Quotas {
    /** The quotas, keyed by the path that they apply to. */
    private final Map<String, Quota> byPath = new HashMap<>();

    /** All quotas, indexed for finding those on a path and its ancestors. */
    private final PathTrie<Quota> byPrefix = new PathTrie<>();

    /** The quotas whose soft limit is exceeded, by path. */
    private final TreeMap<String, Quota> exceeded = new TreeMap<>();

    private final TreeScans scans;

    /** The limits and current usage of one path. */
    public static final class Quota {
        private final String path;
        private QuotaLimits limits;
        private long count;
        private long bytes;
        private long excess;

        private Quota(String path, QuotaLimits limits) {
            this.path = path;
            this.limits = limits;
        }

        public String path() {
            return path;
        }

        public QuotaLimits limits() {
            return limits;
        }

        public QuotaUse use() {
            return new QuotaUse(count, bytes);
        }

        /** The heap taken by unusually long paths and ACLs at and below the path, in bytes. */
        public long excess() {
            return excess;
        }

        private boolean isExceeded() {
            return QuotaLimits.isAbove(count, limits.softCount()) || QuotaLimits.isAbove(bytes, limits.softBytes());
        }
    }

    Quotas(TreeScans scans) {
        this.scans = scans;
    }

    /** Whether no quota is set. This is the common case, and no usage is tracked then. */
    public boolean isEmpty() {
        return byPath.isEmpty();
    }

    /** Returns the quota set on exactly this path, or null. */
    public @Nullable Quota of(String path) {
        return byPath.get(path);
    }

    /** Returns the quotas that apply to a change at the path, the closest first. */
    public List<Quota> applying(String path) {
        List<Quota> found = byPrefix.along(path);
        Collections.reverse(found);
        return found;
    }

    /**
     * Builds the rejection message. It is stored in the reply table, so its text must not change.
     *
     * @param numbers the usage; null if the writer may not see it
     */
    static String rejectionMessage(String limited, @Nullable String numbers) {
        return "this exceeds the quota of " + limited + (numbers == null ? "" : ": it has " + numbers);
    }

    /** Finds the quota that produced the given rejection message for the path; null if it no longer exists. */
    public @Nullable Quota findByRejection(String path, String message) {
        return applying(path).stream()
                .filter(quota -> message.equals(rejectionMessage(quota.path, null))
                        || message.startsWith(rejectionMessage(quota.path, "")))
                .findFirst()
                .orElse(null);
    }

    /** The paths that have a quota, in order. */
    public List<String> paths() {
        return byPath.keySet().stream().sorted().toList();
    }

    /** Returns a view of the quotas whose soft limit is exceeded, ordered by path. */
    public Iterable<Quota> exceeded() {
        return exceeded.values();
    }

    public int exceededCount() {
        return exceeded.size();
    }

    /** Adds the given deltas, which may be negative, to every quota that covers the entry. */
    void count(ZnodeEntry entry, int znodes, long bytes, long excess) {
        if (byPath.isEmpty() || znodes == 0 && bytes == 0 && excess == 0) {
            return;
        }
        for (Quota quota : byPrefix.along(entry.path)) {
            quota.count += znodes;
            quota.bytes += bytes;
            quota.excess += excess;
            updateExceeded(quota);
        }
    }

    /**
     * Updates the index if the changed znode holds quota limits.
     *
     * @param znode null for a delete
     */
    void changed(String path, @Nullable Znode znode) {
        String limited = QuotaPaths.limitedBy(path);
        if (limited == null) {
            return; // the common case
        }
        QuotaLimits limits = znode == null ? null : QuotaLimits.parse(znode.data());
        Quota quota = byPath.get(limited);
        if (limits == null) {
            byPath.remove(limited);
            byPrefix.remove(limited);
            exceeded.remove(limited);
            return;
        }
        if (quota == null) {
            quota = computeUsage(limited, limits);
            byPrefix.put(limited, quota);
            byPath.put(limited, quota);
        }
        quota.limits = limits;
        updateExceeded(quota);
    }

    private void updateExceeded(Quota quota) {
        if (quota.isExceeded()) {
            exceeded.put(quota.path, quota);
        } else if (!exceeded.isEmpty()) {
            exceeded.remove(quota.path);
        }
    }

    /** Computes the usage of a subtree when its quota is first set. */
    Quota computeUsage(String top, QuotaLimits limits) {
        TreeScans.Usage usage = scans.usage(top);
        Quota quota = new Quota(top, limits);
        quota.count = usage.count();
        quota.bytes = usage.bytes();
        quota.excess = usage.excess();
        return quota;
    }

    /** Whether {@code path} is at or below {@code limited}, which is never the root. */
    static boolean covers(String limited, String path) {
        return path.startsWith(limited) && (path.length() == limited.length() || path.charAt(limited.length()) == '/');
    }

    /** Throws if any counter differs from a full recount. For tests only: it visits every znode. */
    void audit(Map<String, ZnodeEntry> entries) {
        new QuotaAudit(entries).run(byPath, exceeded.keySet());
    }
}
