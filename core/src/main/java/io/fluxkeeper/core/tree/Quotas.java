package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.QuotaUse;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

    /** Those with more than a soft limit has, in order. */
    private final TreeMap<String, Quota> exceeded = new TreeMap<>();

    private final Map<String, ZnodeTree.Entry> entries;

    /** The limits of one path, and what there is. */
    public static final class Quota {
        private final String path;
        private QuotaLimits limits;
        private long count;
        private long bytes;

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
        List<Quota> found = new ArrayList<>(1);
        for (String at = path; at.length() > 1; at = ZnodeTree.parentOf(at)) {
            Quota quota = byPath.get(at);
            if (quota != null) {
                found.add(quota);
            }
        }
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
    void count(ZnodeTree.Entry place, int znodes, long bytes) {
        if (byPath.isEmpty() || znodes == 0 && bytes == 0) {
            return;
        }
        for (ZnodeTree.Entry at = place; at != null; at = at.parent()) {
            Quota quota = byPath.get(at.path());
            if (quota != null) {
                quota.count += znodes;
                quota.bytes += bytes;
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
            exceeded.remove(limited);
            return;
        }
        if (quota == null) {
            quota = new Quota(limited, limits);
            QuotaUse use = counted(limited);
            quota.count = use.count();
            quota.bytes = use.bytes();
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
    QuotaUse counted(String top) {
        QuotaUse few = walked(top, entries.size() / WALKED_PART);
        return few == null ? scanned(top) : few;
    }

    /** Null if there are more znodes than that. */
    private @Nullable QuotaUse walked(String top, int max) {
        long count = 0;
        long bytes = 0;
        ArrayDeque<ZnodeTree.Entry> open = new ArrayDeque<>();
        for (ZnodeTree.Entry at = entries.get(top); at != null; at = open.poll()) {
            count++;
            bytes += at.znode().dataLength();
            if (count + open.size() + at.children().size() > max) {
                return null;
            }
            for (String name : at.children()) {
                ZnodeTree.Entry child = entries.get(ZnodeTree.childOf(at.path(), name));
                if (child != null) {
                    open.push(child);
                }
            }
        }
        return new QuotaUse(count, bytes);
    }

    private QuotaUse scanned(String top) {
        ZnodeTree.Entry first = entries.get(top);
        long count = first == null ? 0 : 1;
        long bytes = first == null ? 0 : first.znode().dataLength();
        String below = top + "/";
        for (Map.Entry<String, ZnodeTree.Entry> each : entries.entrySet()) {
            if (each.getKey().startsWith(below)) {
                count++;
                bytes += each.getValue().znode().dataLength();
            }
        }
        return new QuotaUse(count, bytes);
    }

    /** Throws unless everything that is kept is what there is. It looks at every znode: for tests. */
    void audit() {
        new QuotaAudit(entries).run(byPath, exceeded.keySet());
    }
}
