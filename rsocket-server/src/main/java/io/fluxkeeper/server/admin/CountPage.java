package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /count?path=/a}: counts the descendants of a znode. For a very large subtree, the response has a partial count
 * and the path after which the next request continues.
 */
public record CountPage(AdminQuery adminQuery) implements AdminEndpoint {
    private record Count(long count, @Nullable String next) {}

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path", "after"));
        ZnodePath path = query.znode("path");
        String after = query.after(path).value();
        SubtreeScan scan = new SubtreeScan(adminQuery, path.value(), SubtreeScan.ALL_LEVELS);
        AtomicLong count = new AtomicLong();
        return adminQuery
                .znode(path)
                .then(scan.run(after, each -> count.incrementAndGet()))
                .map(next -> AdminResponse.json(new Count(count.get(), next.orElse(null))));
    }
}
