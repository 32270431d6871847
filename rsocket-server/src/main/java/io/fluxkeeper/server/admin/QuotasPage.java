package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.Quota;
import io.fluxkeeper.core.ByteSizes;
import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /quotas}: lists the quotas and their usage, in pages. PUT sets the quota of the znode named by the
 * {@code path} parameter, POST changes only the given limits, and DELETE removes that quota.
 */
public record QuotasPage(AdminQuery adminQuery, LocalAdminClient client) implements AdminEndpoint {
    private static final int ITEMS_MAX = 100;

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("after"));
        PathPage page = new PathPage(ITEMS_MAX);
        return new SubtreeScan(adminQuery, QuotaPaths.TOP, SubtreeScan.ALL_LEVELS)
                .run(query.after(new ZnodePath(QuotaPaths.TOP)).value(), path -> {
                    if (QuotaPaths.isLimits(path)) {
                        page.offer(path);
                    }
                })
                .flatMap(rest -> adminQuery
                        .inspect(replica -> quotas(replica, page))
                        .map(quotas -> AdminResponse.page(
                                quotas, page.next().or(() -> rest).orElse(null))));
    }

    private static List<ReplicaInspector.QuotaInfo> quotas(ReplicaInspector replica, PathPage limits) {
        return limits.paths().stream()
                .map(QuotaPaths::limitedBy)
                .filter(Objects::nonNull)
                .map(replica::quota)
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public Duration timeout() {
        return LocalAdminClient.TIMEOUT;
    }

    @Override
    public boolean canChange() {
        return true;
    }

    @Override
    public Mono<AdminResponse> change(AdminWrite change) {
        AdminRequest query = change.query();
        String path = query.znode("path").value();
        Mono<Void> done = switch (change.method().name()) {
            case "PUT" -> {
                QuotaLimits limits = limits(query, QuotaLimits.NONE);
                yield client.call(admin -> admin.setQuota(path, limits));
            }
            case "POST" ->
                client.call(admin -> admin.quota(path)
                        .map(Quota::limits)
                        .defaultIfEmpty(QuotaLimits.NONE)
                        .flatMap(before -> admin.setQuota(path, limits(query, before))));
            case "DELETE" -> {
                query.allowOnly(Set.of("path"));
                yield client.call(admin -> admin.deleteQuota(path));
            }
            default -> throw change.wrongMethod("GET, POST, PUT and DELETE");
        };
        return done.thenReturn(AdminResponse.json(Map.of("path", path)));
    }

    /** @param before has the limits that apply where the request gives none */
    private static QuotaLimits limits(AdminRequest query, QuotaLimits before) {
        query.allowOnly(Set.of("path", "softCount", "softBytes", "hardCount", "hardBytes"));
        QuotaLimits limits = new QuotaLimits(
                limit(query, "softCount", before.softCount()),
                limit(query, "softBytes", before.softBytes()),
                limit(query, "hardCount", before.hardCount()),
                limit(query, "hardBytes", before.hardBytes()));
        if (limits.equals(QuotaLimits.NONE)) {
            throw new AdminRequestException("a quota must have at least one limit");
        }
        return AdminRequestException.validated(limits::requireOrdered);
    }

    private static @Nullable Long limit(AdminRequest query, String name, @Nullable Long before) {
        String text = query.text(name);
        if (text == null || text.equals("none")) {
            return text == null ? before : null;
        }
        try {
            return name.endsWith("Bytes") ? ByteSizes.parse(text) : query.number(name, 0, Long.MAX_VALUE, 0);
        } catch (IllegalArgumentException wrong) {
            throw new AdminRequestException(name + ": " + wrong.getMessage());
        }
    }
}
