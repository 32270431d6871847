package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;

/** Leaves ZooKeeper's port as open as it was, and closes the peer's other ports. Reads the keys converted so far. */
record ExposureConversion(ConvertedConfig target) {
    private static final String SECRET_FILE = "/etc/fluxkeeper.secret";

    /** Call after the ports, TLS and access rules have been converted. */
    void declareOpenPort() {
        ConfigText keys = target.literals;
        boolean plain = keys.has(ConfigKey.ZOOKEEPER_ADDRESS);
        boolean anonymous = keys.has(ConfigKey.ZOOKEEPER_SECURE_PORT)
                && !keys.has(ConfigKey.REQUIRED)
                && !keys.get(ConfigKey.TLS_CLIENT_CERTIFICATES);
        if (plain || anonymous) {
            target.set(ConfigKey.INSECURE, "zookeeper");
            target.note(
                    "insecure",
                    "ZooKeeper accepted clients without " + (plain ? "TLS" : "authentication")
                            + ", so its port stays open to them; remove the key once they all use TLS and log in");
        }
    }

    /** Names a secret if a port reaches other machines, and ZooKeeper had no certificate for it. Call after the ports and TLS. */
    void closeOtherPorts(boolean remotePeers) {
        ConfigText keys = target.literals;
        boolean ownForClients = keys.has(ConfigKey.TLS_CERTIFICATE);
        boolean ownForPeers = keys.has(ConfigKey.TLS_PEERS);
        boolean remoteAdmin = keys.get(ConfigKey.ADMIN)
                .filter(address -> !ServerLine.isLoopback(address))
                .isPresent();
        if ((remotePeers && !ownForPeers) || (remoteAdmin && !ownForClients)) {
            target.set(ConfigKey.SECRET, SECRET_FILE);
            target.note(
                    "secret",
                    "closes the ports that ZooKeeper's clients do not use; run `fluxkeeper secret > secret` once, and"
                            + " copy that file to " + SECRET_FILE
                            + " on every server, readable only by the peer's user");
        } else if (ownForClients && !ownForPeers) {
            target.set(ConfigKey.TLS_PEERS, "off"); // the clients' CA must not certify peers
        }
    }
}
