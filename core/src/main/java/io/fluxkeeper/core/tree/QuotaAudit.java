package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.QuotaUse;
import java.util.Map;
import java.util.Set;

/** Verifies the counters of {@link Quotas} by recounting them naively. */
final class QuotaAudit {
    private final Map<String, ZnodeEntry> entries;

    QuotaAudit(Map<String, ZnodeEntry> entries) {
        this.entries = entries;
    }

    void run(Map<String, Quotas.Quota> indexed, Set<String> exceeded) {
        long found = 0;
        for (Map.Entry<String, ZnodeEntry> each : entries.entrySet()) {
            String limited = QuotaPaths.limitedBy(each.getKey());
            QuotaLimits limits = limited == null
                    ? null
                    : QuotaLimits.parse(each.getValue().znode.data());
            if (limited == null || limits == null) {
                continue;
            }
            found++;
            Quotas.Quota quota =
                    Invariant.present(indexed.get(limited), "the quota of %s is missing from the index", limited);
            Invariant.check(
                    quota.limits().equals(limits),
                    "the limits of %s in the quota index differ from its stored limits",
                    limited);
            QuotaUse use = recount(limited);
            Invariant.check(
                    quota.use().equals(use),
                    "the quota usage of %s is %s, but the quota index records %s",
                    limited,
                    use,
                    quota.use());
            long excess = entries.values().stream()
                    .filter(entry -> (entry.path + "/").startsWith(limited + "/"))
                    .mapToLong(ZnodeEntry::excess)
                    .sum();
            Invariant.check(
                    quota.excess() == excess,
                    "long paths and ACLs under %s use %s extra bytes, but the quota index records %s",
                    limited,
                    excess,
                    quota.excess());
            boolean above = QuotaLimits.isAbove(use.count(), limits.softCount())
                    || QuotaLimits.isAbove(use.bytes(), limits.softBytes());
            Invariant.check(
                    above == exceeded.contains(limited),
                    "the quota index has the wrong soft limit status for %s (expected exceeded=%s)",
                    limited,
                    above);
        }
        Invariant.check(
                found == indexed.size(), "%s paths have quotas, but the quota index lists %s", found, indexed.size());
    }

    private QuotaUse recount(String limited) {
        long count = 0;
        long bytes = 0;
        for (Map.Entry<String, ZnodeEntry> each : entries.entrySet()) {
            if (each.getKey().equals(limited) || each.getKey().startsWith(limited + "/")) {
                count++;
                bytes += each.getValue().znode.dataLength();
            }
        }
        return new QuotaUse(count, bytes);
    }
}
