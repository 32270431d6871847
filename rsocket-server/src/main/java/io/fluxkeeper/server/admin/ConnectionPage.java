package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import io.fluxkeeper.core.watch.WatchedPath;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.front.FrontPort;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * {@code /connection?id=7}: lists the sessions, ephemeral znodes and watches of one client connection to this peer.
 * Long lists are truncated.
 */
public record ConnectionPage(AdminQuery adminQuery, FrontPort port) implements AdminEndpoint {
    private static final int ITEMS_MAX = 100;

    private record Session(String id, int timeoutMillis, int ephemeralCount, List<String> ephemerals) {}

    private record Details(int sessionCount, List<Session> sessions, int watchCount, List<WatchedPath> watches) {}

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("id"));
        long id = query.number("id", 1, Long.MAX_VALUE, 0);
        if (id == 0) {
            throw new AdminRequestException("the id parameter is required; /connections lists the ids");
        }
        if (port.page(id - 1, 1).stream().noneMatch(connection -> connection.number() == id)) {
            throw new AdminRequestException(HttpResponseStatus.NOT_FOUND, "connection " + id + " is not open");
        }
        return adminQuery.inspect(replica -> details(replica, id)).map(AdminResponse::json);
    }

    private static Details details(ReplicaInspector replica, long id) {
        List<SessionId> attached = replica.sessionsOf(id);
        // One limit applies to the ephemeral znodes of all the connection's sessions together.
        PathPage ephemerals = new PathPage(ITEMS_MAX);
        List<Session> sessions = attached.stream()
                .limit(ITEMS_MAX)
                .map(replica::session)
                .filter(Objects::nonNull)
                .map(session -> session(replica, session, ephemerals))
                .toList();
        PathPage watched = new PathPage(ITEMS_MAX);
        List<WatchedPath> watches = replica.watchesOf(id, ITEMS_MAX).stream()
                .takeWhile(watch -> watched.offer(watch.path()))
                .sorted(Comparator.comparing(WatchedPath::path))
                .toList();
        return new Details(attached.size(), sessions, replica.watchCountOf(id), watches);
    }

    private static Session session(ReplicaInspector replica, ReplicaInspector.SessionInfo session, PathPage page) {
        List<String> paths = replica.ephemerals(session.id(), ITEMS_MAX).stream()
                .map(ZnodePath::value)
                .takeWhile(page::offer)
                .toList();
        return new Session(session.id().toString(), session.timeoutMillis(), session.ephemerals(), paths);
    }
}
