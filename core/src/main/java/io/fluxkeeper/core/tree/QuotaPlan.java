package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.QuotaUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks one transaction against the quotas, including the changes and limits that it has planned so far. A <em>limited
 * path</em> is a path that has a quota. The limits of all ancestors apply; otherwise a client could escape a quota by
 * setting a larger quota on a znode below it.
 */
final class QuotaPlan {
    /**
     * A quota violation.
     *
     * @param limited the path that has the quota
     * @param numbers the usage and the limit, as text
     */
    record QuotaViolation(String limited, String numbers) {}

    private final Quotas quotas;

    /**
     * The quota limits that the transaction sets, keyed by the path they apply to. An empty value means that the
     * transaction removes the quota.
     */
    private final Map<String, Optional<QuotaLimits>> limits = new HashMap<>();

    /** The keys of {@link #limits}, indexed for ancestor lookups. */
    private final PathTrie<String> plannedLimitPaths = new PathTrie<>();

    /** The planned changes that affect quota usage, in order. */
    private final List<Delta> deltas = new ArrayList<>(1);

    /** The usage of each quota checked so far, including planned changes. Keyed by the path that has the quota. */
    private final Map<String, Use> uses = new HashMap<>();

    private record Delta(String path, int count, long bytes) {}

    private static final class Use {
        private long count;
        private long bytes;

        /** How many of the plan's deltas have already been added to this usage. */
        private int deltas;

        Use(QuotaUse before) {
            count = before.count();
            bytes = before.bytes();
        }
    }

    QuotaPlan(Quotas quotas) {
        this.quotas = quotas;
    }

    /**
     * Records a planned change.
     *
     * @param before null for a create
     * @param after null for a delete
     */
    void changed(String path, @Nullable Znode before, @Nullable Znode after) {
        String limited = QuotaPaths.limitedBy(path);
        if (limited != null) {
            plannedLimitPaths.put(limited, limited);
            limits.put(limited, Optional.ofNullable(after == null ? null : QuotaLimits.parse(after.data())));
        }
        int count = (after == null ? 0 : 1) - (before == null ? 0 : 1);
        long bytes = bytes(after) - bytes(before);
        if (count != 0 || bytes != 0) {
            deltas.add(new Delta(path, count, bytes));
        }
    }

    private static long bytes(@Nullable Znode znode) {
        return znode == null ? 0 : znode.dataLength();
    }

    /**
     * Returns the quota that a change at the path would violate, or null. As in ZooKeeper, even shrinking a znode's
     * data is rejected if the usage stays above the limit.
     *
     * @param count the change in the number of znodes
     * @param bytes the change in data size
     */
    @Nullable QuotaViolation findViolation(String path, int count, long bytes) {
        List<String> limited = plannedLimitPaths.along(path);
        quotas.applying(path).forEach(quota -> limited.add(quota.path()));
        limited.sort(Comparator.comparingInt(String::length).reversed()); // check the closest quota first
        for (String at : limited) {
            QuotaLimits found = limitsOf(at);
            QuotaViolation excess = found == null ? null : findViolation(at, found, count, bytes);
            if (excess != null) {
                return excess;
            }
        }
        return null;
    }

    private @Nullable QuotaLimits limitsOf(String path) {
        Optional<QuotaLimits> planned = limits.get(path);
        if (planned != null) {
            return planned.orElse(null);
        }
        Quotas.Quota quota = quotas.of(path);
        return quota == null ? null : quota.limits();
    }

    private @Nullable QuotaViolation findViolation(String limited, QuotaLimits limit, int count, long bytes) {
        if ((count == 0 || limit.hardCount() == null) && (bytes == 0 || limit.hardBytes() == null)) {
            return null;
        }
        QuotaUse use = use(limited, limit);
        if (count != 0 && QuotaLimits.isAbove(use.count() + count, limit.hardCount())) {
            return new QuotaViolation(limited, use.count() + " of " + limit.hardCount() + " znodes");
        }
        long wanted = use.bytes() + bytes;
        return bytes != 0 && QuotaLimits.isAbove(wanted, limit.hardBytes())
                ? new QuotaViolation(
                        limited, use.bytes() + " of " + limit.hardBytes() + " bytes, and this would make it " + wanted)
                : null;
    }

    private QuotaUse use(String limited, QuotaLimits limit) {
        Use use = uses.computeIfAbsent(limited, path -> {
            Quotas.Quota quota = quotas.of(path);
            return new Use((quota == null ? quotas.computeUsage(path, limit) : quota).use());
        });
        for (; use.deltas < deltas.size(); use.deltas++) {
            Delta delta = deltas.get(use.deltas);
            if (Quotas.covers(limited, delta.path)) {
                use.count += delta.count;
                use.bytes += delta.bytes;
            }
        }
        return new QuotaUse(use.count, use.bytes);
    }
}
