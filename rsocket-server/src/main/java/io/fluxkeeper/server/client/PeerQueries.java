package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.ConnectedClient;
import io.fluxkeeper.core.protocol.UndoLimits;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.LocalRequests;
import io.fluxkeeper.server.loop.RecentTimes;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Completes the replica's responses about a peer, for clients, other members and the admin port. Adds the data that the replica does not have, such as open
 * connections and disk statistics. Runs on event loops.
 */
final class PeerQueries {
    /**
     * The limit on the total length of the identities in one page of a client listing. Limiting the number of clients
     * is not enough, because one connection may have a hundred long identities.
     */
    private static final int CHARACTERS_MAX = 1 << 20;

    /** The entry of a peer that was started without an ensemble, and so has no peer port. */
    private static final Pattern WITHOUT_PEER_PORT = Pattern.compile("(.*):0:\\d+");

    private static final byte[] NO_PASSWORD = {};

    private final FrontServices front;
    private final ClientPortMetrics metrics;
    private final PeerRelay relay;
    private volatile @Nullable InetSocketAddress bound;

    PeerQueries(FrontServices front, ClientPortMetrics metrics, PeerRelay.Members members) {
        this.front = front;
        this.metrics = metrics;
        this.relay = new PeerRelay(this::answer, members);
    }

    PeerRelay relay() {
        return relay;
    }

    void listeningAt(InetSocketAddress address) {
        bound = address;
    }

    /** Answers a query that has no client connection at this peer. */
    private Mono<ServerReply> answer(ClientRequest request, List<Identity> identities) {
        return LocalRequests.submit(
                        front,
                        (number, handle) ->
                                new ReplicaInput.Requested(number, handle, request, NO_PASSWORD, identities))
                .switchIfEmpty(Mono.fromSupplier(RequestRejectedException::mailboxFull))
                .publishOn(Schedulers.parallel())
                .flatMap(reply -> complete(request, reply, identities));
    }

    /**
     * Emits the whole response, and never fails.
     *
     * @param answer the replica's part of the response, or its rejection
     */
    Mono<ServerReply> complete(ClientRequest request, ServerReply answer, List<Identity> identities) {
        if (request instanceof ClientRequest.Relay relayed && answer instanceof ServerReply.Relayed local) {
            return relay.forward(relayed, AccessRules.isSuper(identities), local);
        }
        if (request instanceof ClientRequest.MeasureLoad window && answer instanceof ServerReply.Load empty) {
            return measureLoad(empty, window);
        }
        return Mono.just(completeNow(request, answer));
    }

    private ServerReply completeNow(ClientRequest request, ServerReply answer) {
        if (answer instanceof ServerReply.Clients clients && request instanceof ClientRequest.ListClients page) {
            return withConnections(clients, page);
        }
        if (answer instanceof ServerReply.Measured measured) {
            RecentTimes.Summary appends = metrics.journalAppends().summary();
            return new ServerReply.Measured(
                    measured.zxid(),
                    measured.peer(),
                    appends.times(),
                    appends.medianNanos() / 1_000,
                    appends.longestNanos() / 1_000,
                    metrics.diskFreeBytes());
        }
        if (answer instanceof ServerReply.Past page && page.limits() != null) {
            UndoLimits limits = page.limits();
            return page.withLimits(new UndoLimits(
                    limits.semanticsVersion(),
                    front.limits().requestBytesMax(),
                    limits.undoableBytes(),
                    limits.diskFull(),
                    limits.usage()));
        }
        if (answer instanceof ServerReply.Members members) {
            return withBoundAddress(members);
        }
        return answer instanceof ServerReply.Status status ? withConnections(status) : answer;
    }

    /** Emits the load report that the replica has authorized with {@code empty}, or a rejection. */
    private Mono<ServerReply> measureLoad(ServerReply.Load empty, ClientRequest.MeasureLoad request) {
        return front.load()
                .report(empty.zxid(), empty.peer(), request.seconds())
                .map(reply -> reply instanceof ServerReply.Load full ? full.hidingPaths(empty.pathsHidden()) : reply);
    }

    /** A sole peer's configured entry is a placeholder, so this method lists the address at which it really listens. */
    private ServerReply.Members withBoundAddress(ServerReply.Members members) {
        InetSocketAddress own = bound;
        if (own == null || members.version() != null || members.members().size() != 1) {
            return members;
        }
        ServerReply.Member sole = members.members().get(0);
        Matcher entry = WITHOUT_PEER_PORT.matcher(String.valueOf(sole.address()));
        if (!entry.matches()) {
            return members;
        }
        String host = own.getAddress().isAnyLocalAddress() ? entry.group(1) : NetUtil.toAddressString(own.getAddress());
        String address = NetUtil.toSocketAddressString(host, 0) + ":" + own.getPort();
        return new ServerReply.Members(
                members.zxid(),
                null,
                List.of(new ServerReply.Member(sole.peer(), address, sole.wanted(), sole.votes())),
                members.ensemble());
    }

    /** Fills in the connection count, which the replica does not know. */
    private ServerReply.Status withConnections(ServerReply.Status status) {
        return new ServerReply.Status(
                status.zxid(),
                status.peer(),
                status.role(),
                status.epoch(),
                status.leader(),
                status.serving(),
                status.lastLogged(),
                status.sessions(),
                front.port().connections(),
                status.watches(),
                status.znodes(),
                status.version(),
                status.note(),
                status.ensemble());
    }

    /**
     * Lists one page of this peer's open connections. Each connection's sessions and watches are copied from {@code
     * known}, the replica's response to the same request. A connection that is missing from {@code known} has neither
     * sessions nor watches.
     */
    private ServerReply withConnections(ServerReply.Clients known, ClientRequest.ListClients page) {
        long after = page.after() == null ? 0 : page.after();
        int limit = page.limit() == null ? ClientRequest.ListClients.LIMIT_MAX : page.limit();
        Map<Long, ConnectedClient> byNumber = new HashMap<>();
        known.clients().forEach(client -> byNumber.put(client.connection(), client));
        List<FrontConnection> open = front.port().page(after, limit);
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
