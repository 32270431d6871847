package io.fluxkeeper.client.inspect;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ServerReply.ConnectedClient;
import java.util.Map;

/**
 * Where sessions are connected.
 *
 * @param complete whether every member has listed its clients; otherwise a session that was not found may still be connected
 */
public record SessionLocations(Map<SessionId, Location> found, boolean complete) {
    /** The peer and the connection that a session is using. */
    public record Location(String peer, ConnectedClient client) {}

    /** Returns the client's address, or why there is none. */
    public String address(SessionId session) {
        Location location = found.get(session);
        if (location != null) {
            return String.valueOf(location.client().address());
        }
        return complete ? "not connected" : "unknown";
    }
}
