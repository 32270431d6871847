package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /children?path=/a&filter=x}: lists and counts the children whose names contain the {@code filter} text,
 * ignoring case.
 */
public record ChildrenPage(AdminQuery adminQuery) implements AdminEndpoint {
    private static final int ITEMS_MAX = 100;

    private record Child(String name, Map<String, @Nullable Object> stat) {}

    /**
     * @param matches the number of matches on this and all later pages
     * @param complete false if the scan ran out of time, in which case there may be more matches
     */
    private record Matches(
            Map<String, @Nullable Object> stat,
            List<Child> items,
            int matches,
            boolean complete,
            @Nullable String next) {}

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path", "filter", "after"));
        ZnodePath parent = query.znode("path");
        String after = query.after(parent).value();
        String filter = Objects.requireNonNullElse(query.text("filter"), "").toLowerCase(Locale.ROOT);
        PathPage page = new PathPage(ITEMS_MAX);
        return new SubtreeScan(adminQuery, parent.value(), 1)
                .run(after, path -> {
                    if (nameOf(path).toLowerCase(Locale.ROOT).contains(filter)) {
                        page.offer(path);
                    }
                })
                .flatMap(rest -> Mono.zip(
                        adminQuery.znode(parent),
                        adminQuery.inspect(replica -> children(replica, page)),
                        (znode, children) -> new Matches(
                                PeerJson.stat(znode.stat()),
                                children,
                                page.offered(),
                                rest.isEmpty(),
                                page.next().or(() -> rest).orElse(null))))
                .map(AdminResponse::json);
    }

    private static List<Child> children(ReplicaInspector replica, PathPage page) {
        List<Child> children = new ArrayList<>();
        for (String path : page.paths()) {
            ReplicaInspector.ZnodeInfo znode = replica.znode(path);
            if (znode != null) {
                children.add(new Child(nameOf(path), PeerJson.stat(znode.stat())));
            }
        }
        return children;
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
