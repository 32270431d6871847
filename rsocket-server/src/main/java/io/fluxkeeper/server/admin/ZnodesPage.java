package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /znodes?path=/a}: a znode's stat, and its children with their stats, paged in name order. */
public record ZnodesPage(AdminQuery adminQuery) implements AdminEndpoint {
    private static final int ITEMS_MAX = 100;

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path", "after", "limit"));
        ZnodePath path = query.znode("path");
        int limit = (int) query.number("limit", 1, ITEMS_MAX, ITEMS_MAX);
        return adminQuery
                .submit(new ClientRequest.ListChildren(path, query.text("after"), limit, false, ReadStamp.NONE))
                .cast(ServerReply.Listed.class)
                .map(listed -> page(path, listed));
    }

    private static AdminResponse page(ZnodePath path, ServerReply.Listed listed) {
        List<ListedChild> children = listed.children();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("path", path.value());
        json.put("stat", PeerJson.stat(listed.stat()));
        json.put("items", children.stream().map(ZnodesPage::item).toList());
        json.put("next", listed.more() ? children.get(children.size() - 1).name() : null);
        return AdminResponse.json(json);
    }

    private static Map<String, Object> item(ListedChild child) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", child.name());
        json.put(
                "stat",
                PeerJson.stat(
                        Objects.requireNonNull(child.stat(), "a child listed for an operator must include its stat")));
        return json;
    }
}
