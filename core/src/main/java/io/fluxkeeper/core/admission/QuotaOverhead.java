package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.tree.Quotas;
import io.fluxkeeper.core.tree.TreeGrowth;
import io.fluxkeeper.core.znode.QuotaLimits;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Charges the memory of long paths and ACLs to quotas. As in ZooKeeper, quotas count only znodes and data, so very long
 * paths and ACLs could fill the tree without exceeding any quota. A znode's <em>excess</em> is the heap that its path
 * and ACL take beyond the overhead of an ordinary znode. This class counts the excess against both hard limits: each
 * byte counts toward the byte limit, and each KiB counts as one znode toward the count limit.
 */
final class QuotaOverhead {
    private static final int BYTES_PER_ZNODE = 1_024;

    private static final class Added {
        long znodes;
        long excess;
    }

    private QuotaOverhead() {}

    /**
     * Returns the first quota that the write would exceed once the excess (the heap for long paths and ACLs) is
     * counted; null for none. Skips quotas that have no excess, because the ordinary quota check covers them when the
     * write is applied.
     *
     * @param pendingExcess the total excess of all pending writes. It is not tracked per quota, so all of it counts
     *     against each quota to which this write adds excess
     */
    static Quotas.@Nullable Quota exceeded(Quotas quotas, TreeGrowth growth, long pendingExcess) {
        if (quotas.isEmpty()) {
            return null;
        }
        Map<Quotas.Quota, Added> byQuota = new HashMap<>();
        for (TreeGrowth.Part part : growth.parts()) {
            if (part.znodes() == 0 && part.excess() == 0) {
                continue;
            }
            for (Quotas.Quota quota : quotas.applying(part.operation().target())) {
                Added added = byQuota.computeIfAbsent(quota, none -> new Added());
                added.znodes += part.znodes();
                added.excess += part.excess();
                long excess = quota.excess() + added.excess + (added.excess > 0 ? pendingExcess : 0);
                if (excess > 0 && isAbove(quota, added.znodes, excess)) {
                    return quota;
                }
            }
        }
        return null;
    }

    private static boolean isAbove(Quotas.Quota quota, long znodes, long excess) {
        QuotaLimits limits = quota.limits();
        return QuotaLimits.isAbove(quota.use().count() + znodes + excess / BYTES_PER_ZNODE, limits.hardCount())
                || QuotaLimits.isAbove(quota.use().bytes() + excess, limits.hardBytes());
    }
}
