package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.QuotaUse;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits that the tree has for itself, and what counts for each: everything at and below its path, whether or not there
 * are closer limits. Derived from the znodes, and kept up to date with each of them; nothing here is stored.
 */
public final class Quotas {
    /** Of all znodes; a subtree with more than that is counted by looking at all of them. */
    private static final int WALKED_PART = 8;

    /** By the path that is limited. */
    private final Map<String, Quota> byPath = new HashMap<>();

    /** The same, for finding those above a path. */
    private final PathTrie<Quota> byPrefix = new PathTrie<>();

    /** Those with more than a soft limit has, in order. */
    private final TreeMap<String, Quota> exceeded = new TreeMap<>();

    private final Map<String, ZnodeTree.Entry> entries;

    /** The limits of one path, and what there is. */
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

        private void add(ZnodeTree.Entry entry) {
            count++;
            bytes += entry.znode().dataLength();
            excess += entry.excess();
        }

        private boolean isExceeded() {
            return QuotaLimits.isAbove(count, limits.softCount()) || QuotaLimits.isAbove(bytes, limits.softBytes());
        }
    }

    /** @param entries all znodes, by path */
    Quotas(Map<String, ZnodeTree.Entry> entries) {
        this.entries = entries;
    }

    /** Nearly always: then nothing is counted. */
    public boolean isEmpty() {
        return byPath.isEmpty();
    }

    /** The limits of that path itself; null for none. */
    public @Nullable Quota of(String path) {
        return byPath.get(path);
    }

    /** The limits that apply to a change at that path, the closest first. */
    public List<Quota> applying(String path) {
        List<Quota> found = byPrefix.along(path);
        Collections.reverse(found);
        return found;
    }

    /** The words of a refusal. @param numbers what there is; null for a writer who may not know */
    static String refusal(String limited, @Nullable String numbers) {
        return "this exceeds the quota of " + limited + (numbers == null ? "" : ": it has " + numbers);
    }

    /** The limits that have refused a change at that path in those words; null if they are not there. */
    public @Nullable Quota refusing(String path, String words) {
        return applying(path).stream()
                .filter(quota -> words.equals(refusal(quota.path, null)) || words.startsWith(refusal(quota.path, "")))
                .findFirst()
                .orElse(null);
    }

    /** The path of any limits; null where there are none. The first in order, so that all peers name the same. */
    public @Nullable String anyPath() {
        return byPath.keySet().stream().min(String::compareTo).orElse(null);
    }

    /** Those with more znodes or bytes than a soft limit allows, by path; a view. */
    public Iterable<Quota> exceeded() {
        return exceeded.values();
    }

    public int exceededCount() {
        return exceeded.size();
    }

    /** There are more znodes or bytes at a place, or less. */
    void count(ZnodeTree.Entry place, int znodes, long bytes, long excess) {
        if (byPath.isEmpty() || znodes == 0 && bytes == 0 && excess == 0) {
            return;
        }
        for (ZnodeTree.Entry at = place; at != null; at = at.parent()) {
            Quota quota = byPath.get(at.path());
            if (quota != null) {
                quota.count += znodes;
                quota.bytes += bytes;
                quota.excess += excess;
                noteExceeded(quota);
            }
        }
    }

    /** A znode was put, or deleted: it may have limits. @param znode null for deleted */
    void changed(String path, @Nullable Znode znode) {
        String limited = QuotaPaths.limitedBy(path);
        if (limited == null) {
            return; // nearly always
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
            quota = counted(limited, limits);
            byPrefix.put(limited, quota);
            byPath.put(limited, quota);
        }
        quota.limits = limits;
        noteExceeded(quota);
    }

    private void noteExceeded(Quota quota) {
        if (quota.isExceeded()) {
            exceeded.put(quota.path, quota);
        } else if (!exceeded.isEmpty()) {
            exceeded.remove(quota.path);
        }
    }

    /**
     * What there is at and below a path, for the moment when limits are set. All peers wait for it: to find each of many
     * znodes by its path takes several times as long as to look at all there are.
     */
    Quota counted(String top, QuotaLimits limits) {
        Quota few = walked(new Quota(top, limits), entries.size() / WALKED_PART);
        return few == null ? scanned(new Quota(top, limits)) : few;
    }

    /** Null if there are more znodes than that. */
    private @Nullable Quota walked(Quota quota, int max) {
        ArrayDeque<ZnodeTree.Entry> open = new ArrayDeque<>();
        for (ZnodeTree.Entry at = entries.get(quota.path); at != null; at = open.poll()) {
            quota.add(at);
            if (quota.count + open.size() + at.children().size() > max) {
                return null;
            }
            for (String name : at.children()) {
                ZnodeTree.Entry child = entries.get(ZnodeTree.childOf(at.path(), name));
                if (child != null) {
                    open.push(child);
                }
            }
        }
        return quota;
    }

    private Quota scanned(Quota quota) {
        for (ZnodeTree.Entry entry : entries.values()) {
            if (covers(quota.path, entry.path())) {
                quota.add(entry);
            }
        }
        return quota;
    }

    /** Whether a path is at or below a limited one, which is never the root. */
    static boolean covers(String limited, String path) {
        return path.startsWith(limited) && (path.length() == limited.length() || path.charAt(limited.length()) == '/');
    }

    /** Throws unless everything that is kept is what there is. It looks at every znode: for tests. */
    void audit() {
        new QuotaAudit(entries).run(byPath, exceeded.keySet());
    }
}
