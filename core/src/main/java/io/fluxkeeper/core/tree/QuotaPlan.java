package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.QuotaUse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whether one transaction keeps within the quotas: what it has planned so far counts, and so do limits that it sets. All
 * limits at or above a znode apply, or whoever may create a znode could give it wider ones.
 */
final class QuotaPlan {
    /** Why a quota refuses something. @param limited the path that has it @param numbers what it allows, and what there is */
    record Excess(String limited, String numbers) {}

    private final Quotas quotas;

    /** Limits that it sets, by the path they are for; none where it removes them. */
    private final Map<String, Optional<QuotaLimits>> limits = new HashMap<>();

    /** What it adds at and below each path above something that it changes. */
    private final Map<String, Use> added = new HashMap<>();

    /** Of paths that had no limits before. */
    private final Map<String, QuotaUse> counted = new HashMap<>();

    /** Changes that nobody has asked about yet: of most transactions nobody ever does. */
    private final List<Changed> uncounted = new ArrayList<>(1);

    private record Changed(
            String path, @Nullable Znode before, @Nullable Znode after) {}

    private static final class Use {
        private long count;
        private long bytes;
    }

    QuotaPlan(Quotas quotas) {
        this.quotas = quotas;
    }

    /** One znode takes the place of another. @param before null where there was none @param after null for deleted */
    void changed(String path, @Nullable Znode before, @Nullable Znode after) {
        uncounted.add(new Changed(path, before, after));
    }

    private void count(String path, @Nullable Znode before, @Nullable Znode after) {
        String limited = QuotaPaths.limitedBy(path);
        if (limited != null) {
            limits.put(limited, Optional.ofNullable(after == null ? null : QuotaLimits.parse(after.data())));
        }
        int count = (after == null ? 0 : 1) - (before == null ? 0 : 1);
        long bytes = bytes(after) - bytes(before);
        if (count == 0 && bytes == 0) {
            return;
        }
        for (String at = path; at.length() > 1; at = ZnodeTree.parentOf(at)) {
            Use use = added.computeIfAbsent(at, none -> new Use());
            use.count += count;
            use.bytes += bytes;
        }
    }

    private static long bytes(@Nullable Znode znode) {
        return znode == null ? 0 : znode.dataLength();
    }

    /**
     * Why there must not be more at that path; null when there may. As in ZooKeeper, data that are shorter than before are
     * refused as well if there is still too much.
     *
     * @param count znodes more than before
     * @param bytes of data more than before
     */
    @Nullable Excess whyNot(String path, int count, long bytes) {
        uncounted.forEach(change -> count(change.path, change.before, change.after));
        uncounted.clear();
        for (String at = path; at.length() > 1; at = ZnodeTree.parentOf(at)) {
            QuotaLimits found = limitsOf(at);
            Excess excess = found == null ? null : whyNot(at, found, count, bytes);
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

    private @Nullable Excess whyNot(String limited, QuotaLimits limit, int count, long bytes) {
        if ((count == 0 || limit.hardCount() == null) && (bytes == 0 || limit.hardBytes() == null)) {
            return null;
        }
        QuotaUse use = use(limited);
        if (count != 0 && QuotaLimits.isAbove(use.count() + count, limit.hardCount())) {
            return new Excess(limited, use.count() + " of " + limit.hardCount() + " znodes");
        }
        long wanted = use.bytes() + bytes;
        return bytes != 0 && QuotaLimits.isAbove(wanted, limit.hardBytes())
                ? new Excess(
                        limited, use.bytes() + " of " + limit.hardBytes() + " bytes, and this would make it " + wanted)
                : null;
    }

    private QuotaUse use(String limited) {
        Quotas.Quota quota = quotas.of(limited);
        QuotaUse there = quota != null ? quota.use() : counted.computeIfAbsent(limited, quotas::counted);
        Use more = added.get(limited);
        return more == null ? there : new QuotaUse(there.count() + more.count, there.bytes() + more.bytes);
    }
}
