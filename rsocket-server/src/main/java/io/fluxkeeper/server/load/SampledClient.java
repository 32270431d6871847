package io.fluxkeeper.server.load;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.Identity;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The description of a connection that its samples share. It outlives the connection, so it is small and refers to
 * nothing else of it. The connection's event loop writes the fields, and reports read them.
 */
final class SampledClient {
    static final int IDENTITIES_MAX = 3;
    static final int IDENTITY_CHARACTERS_MAX = 100;

    /** Rises with each connection. */
    final long number;

    final String protocol;
    final InetSocketAddress address;

    volatile List<Identity> identities = List.of();
    volatile @Nullable SessionId session;
    volatile boolean connected = true;

    SampledClient(long number, String protocol, InetSocketAddress address) {
        this.number = number;
        this.protocol = protocol;
        this.address = address;
    }

    void setIdentities(List<Identity> all) {
        identities = all.stream()
                .filter(who -> !who.scheme().equals("ip"))
                .limit(IDENTITIES_MAX)
                .map(who -> shortened(who.withoutSecret()))
                .toList();
    }

    private static Identity shortened(Identity who) {
        String id = who.id();
        if (id.length() <= IDENTITY_CHARACTERS_MAX) {
            return who;
        }
        boolean splitsPair = Character.isLowSurrogate(id.charAt(IDENTITY_CHARACTERS_MAX));
        return new Identity(who.scheme(), id.substring(0, IDENTITY_CHARACTERS_MAX - (splitsPair ? 1 : 0)) + "...");
    }

    /** The address in the form that {@code peer.clients} uses. */
    String hostAndPort() {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }
}
