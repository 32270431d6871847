package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.PeerOperations;
import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.client.inspect.SessionLocations;
import io.fluxkeeper.client.inspect.SessionLocations.Location;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ServerReply.ConnectedClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Finds the connections of sessions: at the peers named by {@code --connect}, and if some are missing, at all members.
 *
 * @param peers the responses of the peers named by {@code --connect}
 */
record SessionLookup(SessionLocations locations, List<PeerResponse<List<ConnectedClient>>> peers) {
    static SessionLookup of(BlockingClient service, Set<SessionId> sessions) throws InterruptedException {
        Function<PeerOperations, Mono<List<ConnectedClient>>> owners = peer -> peer.clients()
                .filter(connected -> connected.sessions().stream().anyMatch(sessions::contains))
                .collectList();
        List<PeerResponse<List<ConnectedClient>>> peers = sessions.isEmpty()
                ? List.of()
                : service.queryEach(client -> owners.apply(client.admin().peer()));
        Map<SessionId, Location> found = new HashMap<>();
        long answered = locate(peers, found);
        boolean complete = false;
        if (answered > 0 && !found.keySet().containsAll(sessions)) {
            List<PeerResponse<List<ConnectedClient>>> members = MemberQueries.askAll(service, owners);
            complete = Math.max(answered, locate(members, found)) >= members.size();
        }
        return new SessionLookup(new SessionLocations(found, complete), peers);
    }

    /** Records where each session is connected, and returns how many peers have answered. */
    private static long locate(List<PeerResponse<List<ConnectedClient>>> peers, Map<SessionId, Location> found) {
        for (PeerResponse<List<ConnectedClient>> peer : peers) {
            for (ConnectedClient client : peer.value() == null ? List.<ConnectedClient>of() : peer.value()) {
                client.sessions().forEach(session -> found.putIfAbsent(session, new Location(peer.address(), client)));
            }
        }
        return peers.stream().filter(peer -> peer.value() != null).count();
    }
}
