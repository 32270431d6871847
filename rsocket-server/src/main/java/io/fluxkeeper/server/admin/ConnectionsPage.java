package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.FrontPort;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /connections}: the clients of this peer, oldest first, in pages. */
public record ConnectionsPage(FrontPort port) implements AdminEndpoint {
    private static final int ITEMS_MAX = 1_000;

    /**
     * Limits the total length of the identities in one page of the response. One connection may have a hundred long
     * identities, so limiting the number of connections is not enough.
     */
    private static final int CHARACTERS_MAX = 256 << 10;

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("after", "limit"));
        long after = query.number("after", 0, Long.MAX_VALUE, 0);
        int limit = (int) query.number("limit", 1, ITEMS_MAX, ITEMS_MAX);
        List<FrontConnection> open = port.page(after, limit);
        List<Object> items = new ArrayList<>();
        int characters = 0;
        while (items.size() < Math.min(limit, open.size()) && characters < CHARACTERS_MAX) {
            FrontConnection connection = open.get(items.size());
            items.add(json(connection));
            characters += connection.identityList().stream()
                    .mapToInt(who -> who.id().length())
                    .sum();
        }
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("items", items);
        json.put("next", open.size() > items.size() ? open.get(items.size() - 1).number() : null);
        return Mono.just(AdminResponse.json(json));
    }

    private static Map<String, @Nullable Object> json(FrontConnection connection) {
        InetSocketAddress from = (InetSocketAddress) connection.channel().remoteAddress();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("id", connection.number());
        json.put("protocol", connection.protocol());
        json.put("address", from == null ? null : from.getAddress().getHostAddress() + ":" + from.getPort());
        json.put("since", connection.sinceMillis());
        json.put(
                "identities",
                connection.identityList().stream()
                        .map(Identity::withoutSecret)
                        .map(who -> who.scheme() + ":" + who.id())
                        .toList());
        return json;
    }
}
