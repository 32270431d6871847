package io.fluxkeeper.server.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * TLS on the ports for ZooKeeper clients.
 *
 * @param clientPort the mode of {@code zookeeper.clientPort}
 * @param securePort the bind address of a second port that accepts only TLS; null if disabled
 * @param protocols the enabled TLS versions
 * @param cipherSuites the enabled cipher suites; empty for the defaults
 */
public record ZooKeeperTls(
        TlsUse clientPort, @Nullable HostPort securePort, List<String> protocols, List<String> cipherSuites) {
    static ZooKeeperTls of(ConfigText text, TlsUse clients, String clientHost) {
        TlsUse clientPort = text.find(ConfigKey.ZOOKEEPER_PORT_TLS).orElse(clients);
        int port = text.get(ConfigKey.ZOOKEEPER_SECURE_PORT);
        String host = text.find(ConfigKey.ZOOKEEPER_SECURE_ADDRESS).orElse(clientHost);
        if (clients == TlsUse.OFF && (port >= 0 || clientPort != TlsUse.OFF)) {
            throw new ConfigException(
                    (port >= 0 ? ConfigKey.ZOOKEEPER_SECURE_PORT : ConfigKey.ZOOKEEPER_PORT_TLS).name()
                            + " needs TLS, but TLS is off for clients; set tls.clients to \"required\" or \"both\"");
        }
        return new ZooKeeperTls(
                clientPort,
                port < 0 ? null : new HostPort(host, port),
                text.get(ConfigKey.ZOOKEEPER_TLS_PROTOCOLS),
                text.find(ConfigKey.ZOOKEEPER_CIPHER_SUITES).orElse(List.of()));
    }
}
