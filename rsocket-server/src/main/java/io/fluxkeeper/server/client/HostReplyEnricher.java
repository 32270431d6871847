package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.ConnectedClient;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.loop.RecentTimes;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Completes the replica's responses about this peer. Adds the data that the replica does not have, such as open
 * connections and disk statistics. Runs on event loops.
 */
final class HostReplyEnricher {
    /**
     * The limit on the total length of the identities in one page of a client listing. Limiting the number of clients
     * is not enough, because one connection may have a hundred long identities.
     */
    private static final int CHARACTERS_MAX = 1 << 20;

    private HostReplyEnricher() {}

    /**
     * Returns the response with the missing data added, or unchanged if it needs none.
     *
     * @param request null if the request could not be decoded
     */
    static ServerReply complete(ServerReply answer, @Nullable ClientRequest request, ClientServices listener) {
        if (answer instanceof ServerReply.Clients clients && request instanceof ClientRequest.ListClients page) {
            return complete(clients, page, listener);
        }
        if (answer instanceof ServerReply.Measured measured) {
            RecentTimes.Summary appends = listener.metrics().journalAppends().summary();
            return new ServerReply.Measured(
                    measured.zxid(),
                    measured.peer(),
                    appends.times(),
                    appends.medianNanos() / 1_000,
                    appends.longestNanos() / 1_000,
                    listener.metrics().diskFreeBytes());
        }
        return answer;
    }

    /**
     * Lists one page of this peer's open connections. Each connection's sessions and watches are copied from {@code
     * known}, the replica's response to the same request. A connection that is missing from {@code known} has neither
     * sessions nor watches.
     */
    private static ServerReply complete(
            ServerReply.Clients known, ClientRequest.ListClients page, ClientServices listener) {
        long after = page.after() == null ? 0 : page.after();
        int limit = page.limit() == null ? ClientRequest.ListClients.LIMIT_MAX : page.limit();
        Map<Long, ConnectedClient> byNumber = new HashMap<>();
        known.clients().forEach(client -> byNumber.put(client.connection(), client));
        List<FrontConnection> open = listener.port().page(after, limit);
        List<ConnectedClient> clients = new ArrayList<>();
        int characters = 0;
        for (FrontConnection connection : open.subList(0, Math.min(limit, open.size()))) {
            ConnectedClient client = client(connection, byNumber.get(connection.number()));
            clients.add(client);
            for (Identity who : client.identities()) {
                characters += who.scheme().length() + who.id().length();
            }
            if (characters > CHARACTERS_MAX) {
                break;
            }
        }
        return new ServerReply.Clients(known.zxid(), known.peer(), clients, clients.size() < open.size());
    }

    private static ConnectedClient client(FrontConnection connection, @Nullable ConnectedClient known) {
        InetSocketAddress from = (InetSocketAddress) connection.channel().remoteAddress();
        return new ConnectedClient(
                connection.number(),
                connection.protocol(),
                from == null ? null : from.getAddress().getHostAddress() + ":" + from.getPort(),
                connection.identityList().stream().map(Identity::withoutSecret).toList(),
                connection.sinceMillis(),
                known == null ? List.of() : known.sessions(),
                connection.requests(),
                known == null ? 0 : known.watches());
    }
}
