package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.QuotaUse;
import java.util.Map;
import java.util.Set;

/** Verifies the counters of {@link Quotas} by recounting them naively. */
final class QuotaAudit {
    private final Map<String, ZnodeTree.Entry> entries;

    QuotaAudit(Map<String, ZnodeTree.Entry> entries) {
        this.entries = entries;
    }

    void run(Map<String, Quotas.Quota> kept, Set<String> exceeded) {
        long found = 0;
        for (Map.Entry<String, ZnodeTree.Entry> each : entries.entrySet()) {
            String limited = QuotaPaths.limitedBy(each.getKey());
            QuotaLimits limits = limited == null
                    ? null
                    : QuotaLimits.parse(each.getValue().znode().data());
            if (limited == null || limits == null) {
                continue;
            }
            found++;
            Quotas.Quota quota = Invariant.present(kept.get(limited), "the limits of %s are not known", limited);
            Invariant.check(quota.limits().equals(limits), "%s has other limits", limited);
            QuotaUse use = used(limited);
            Invariant.check(quota.use().equals(use), "%s has %s, not %s", limited, use, quota.use());
            long excess = entries.values().stream()
                    .filter(entry -> (entry.path() + "/").startsWith(limited + "/"))
                    .mapToLong(ZnodeTree.Entry::excess)
                    .sum();
            Invariant.check(
                    quota.excess() == excess, "%s has an excess of %s, not %s", limited, excess, quota.excess());
            boolean above = QuotaLimits.isAbove(use.count(), limits.softCount())
                    || QuotaLimits.isAbove(use.bytes(), limits.softBytes());
            Invariant.check(above == exceeded.contains(limited), "%s exceeds a soft limit: %s", limited, above);
        }
        Invariant.check(found == kept.size(), "%s paths have limits, not %s", found, kept.size());
    }

    private QuotaUse used(String limited) {
        long count = 0;
        long bytes = 0;
        for (Map.Entry<String, ZnodeTree.Entry> each : entries.entrySet()) {
            if (each.getKey().equals(limited) || each.getKey().startsWith(limited + "/")) {
                count++;
                bytes += each.getValue().znode().dataLength();
            }
        }
        return new QuotaUse(count, bytes);
    }
}
