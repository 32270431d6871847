package io.fluxkeeper.server.front;

import java.util.Locale;

/** The ports that an operator can declare insecure. */
public enum PortKind {
    /** RSocket over TCP and over WebSocket. */
    CLIENTS,
    /** Both ports for ZooKeeper clients. */
    ZOOKEEPER,
    ADMIN,
    PEERS;

    /** The name in the key {@code insecure}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
