package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.FrontPort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /connections}: the clients of this peer, oldest first, in pages. */
public record ConnectionsPage(AdminQuery adminQuery, FrontPort port) implements AdminEndpoint {
    private static final int ITEMS_MAX = 1_000;

    /**
     * Limits the total length of the identities in one page of the response. One connection may have a hundred long
     * identities, so limiting the number of connections is not enough.
     */
    private static final int CHARACTERS_MAX = 256 << 10;

    private static final int SESSIONS_MAX = 10;

    /**
     * How long to wait for the replica. After this time, the connections are listed without their sessions and watches,
     * so that an operator can still find a client that overloads the replica.
     */
    private static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(2);

    private record Usage(List<SessionId> sessions, int sessionCount, int watchCount) {
        static Usage of(ReplicaInspector replica, FrontConnection connection) {
            List<SessionId> all = replica.sessionsOf(connection.number());
            return new Usage(
                    all.stream().limit(SESSIONS_MAX).toList(), all.size(), replica.watchCountOf(connection.number()));
        }
    }

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("after", "limit"));
        long after = query.number("after", 0, Long.MAX_VALUE, 0);
        int limit = (int) query.number("limit", 1, ITEMS_MAX, ITEMS_MAX);
        List<FrontConnection> open = port.page(after, limit);
        return adminQuery
                .inspectConnections(replica ->
                        open.stream().map(each -> Usage.of(replica, each)).toList())
                .transform(Timeouts.after(REPLICA_TIMEOUT))
                .onErrorReturn(List.of())
                .map(usage -> page(open, usage, limit));
    }

    /**
     * @param usage the sessions and watch count of each connection in {@code open}; empty if the replica did not answer
     */
    private static AdminResponse page(List<FrontConnection> open, List<Usage> usage, int limit) {
        List<Object> items = new ArrayList<>();
        int characters = 0;
        while (items.size() < Math.min(limit, open.size()) && characters < CHARACTERS_MAX) {
            FrontConnection connection = open.get(items.size());
            items.add(json(connection, usage.isEmpty() ? null : usage.get(items.size())));
            characters += connection.identityList().stream()
                    .mapToInt(who -> who.id().length())
                    .sum();
        }
        return AdminResponse.page(
                items, open.size() > items.size() ? open.get(items.size() - 1).number() : null);
    }

    private static Map<String, @Nullable Object> json(FrontConnection connection, @Nullable Usage usage) {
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
        json.put("requests", connection.requests());
        if (usage != null) {
            json.put(
                    "sessions", usage.sessions.stream().map(SessionId::toString).toList());
            json.put("sessionCount", usage.sessionCount);
            json.put("watchCount", usage.watchCount);
        }
        return json;
    }
}
