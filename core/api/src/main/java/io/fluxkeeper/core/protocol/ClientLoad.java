package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The load that one client causes on a peer. A row can stand for several connections: those of one session, or many
 * minor ones with the same IP address, protocol and identities. It then describes the newest of them.
 *
 * @param address the client's {@code HOST:PORT}
 * @param protocol {@code fluxkeeper} or {@code zookeeper}
 * @param session the session that was last attached to the connection, or null
 * @param identities the first few identities other than {@code ip}, with secrets masked and long names shortened
 * @param connections how many of the client's connections appear in the sample
 * @param connected whether any of those connections is still open
 * @param path the client's busiest path, as in {@link PathLoad#path}; null if there is none, or paths are hidden
 */
public record ClientLoad(
        String address,
        String protocol,
        @Nullable SessionId session,
        List<Identity> identities,
        int connections,
        boolean connected,
        @Nullable String path,
        LoadCounts counts) {
    ClientLoad withoutPath() {
        return new ClientLoad(address, protocol, session, identities, connections, connected, null, counts);
    }
}
