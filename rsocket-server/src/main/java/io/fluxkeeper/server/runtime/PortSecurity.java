package io.fluxkeeper.server.runtime;

import static java.util.stream.Collectors.joining;

import io.fluxkeeper.link.tls.Secret;
import io.fluxkeeper.link.tls.TlsFileException;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.front.PortKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rule for starting: a port must be encrypted and authenticated, unless it is declared insecure. Without a secret,
 * a port on loopback is exempt.
 */
public final class PortSecurity {
    private PortSecurity() {}

    /**
     * A port that the peer listens on.
     *
     * @param who names the port's users in messages
     * @param encrypted whether the port rejects plaintext
     * @param authenticated whether the port rejects anonymous callers
     */
    public record Port(String who, HostPort address, PortKind kind, boolean encrypted, boolean authenticated) {
        private boolean isOpen() {
            return !encrypted || !authenticated;
        }

        private String flaws() {
            return encrypted ? "anonymous clients" : authenticated ? "plaintext" : "plaintext and anonymous callers";
        }

        @Override
        public String toString() {
            return who + " at " + address;
        }
    }

    /** Lists the enabled ports. */
    public static List<Port> ports(ServerConfig config) {
        TlsSettings tls = config.tls();
        List<Port> ports = new ArrayList<>();
        TlsUse clients = tls == null ? TlsUse.OFF : tls.clients();
        add(ports, config, "clients", config.clients(), PortKind.CLIENTS, clients);
        add(
                ports,
                config,
                "peers",
                config.hasPeerPort() ? config.peers() : null,
                PortKind.PEERS,
                tls == null ? TlsUse.OFF : tls.peers());
        add(ports, config, "WebSocket clients", config.webSocket(), PortKind.CLIENTS, clients);
        add(
                ports,
                config,
                "ZooKeeper clients",
                config.zooKeeper(),
                PortKind.ZOOKEEPER,
                tls == null ? TlsUse.OFF : tls.zooKeeper().clientPort());
        if (tls != null) {
            add(
                    ports,
                    config,
                    "ZooKeeper clients with TLS",
                    tls.zooKeeper().securePort(),
                    PortKind.ZOOKEEPER,
                    TlsUse.REQUIRED);
        }
        add(ports, config, "administration", config.admin(), PortKind.ADMIN, tls == null ? TlsUse.OFF : tls.admin());
        return ports;
    }

    private static void add(
            List<Port> ports, ServerConfig config, String who, @Nullable HostPort address, PortKind kind, TlsUse mode) {
        TlsSettings tls = config.tls();
        boolean encrypted = mode == TlsUse.REQUIRED;
        boolean authenticated = switch (kind) {
            case CLIENTS, ZOOKEEPER ->
                !config.access().requiredAt(kind).isEmpty() || encrypted && tls != null && tls.certificatesRequired();
            case ADMIN -> true;
            case PEERS -> encrypted;
        };
        if (address != null) {
            ports.add(new Port(who, address, kind, encrypted, authenticated));
        }
    }

    /**
     * Applies the rule. Resolves host names, and reads the secret.
     *
     * @return a warning for each port that is open because it is declared insecure
     * @throws ConfigException if another port is open, or the secret is unusable
     */
    public static List<String> check(ServerConfig config) {
        Path secret = config.access().secret();
        if (secret != null) {
            requireUsable(secret);
        }
        List<String> warnings = new ArrayList<>();
        List<Port> refused = new ArrayList<>();
        for (Port port : ports(config).stream().filter(Port::isOpen).toList()) {
            if (config.access().isInsecure(port.kind())) {
                warnings.add("the port for " + port + " is declared insecure, and accepts " + port.flaws());
            } else if (secret != null || isExposed(config, port.address())) {
                refused.add(port);
            }
        }
        if (!refused.isEmpty()) {
            throw new ConfigException(refusal(config, refused));
        }
        return warnings;
    }

    /** Whether other machines can reach a port at this address. Resolves host names. */
    public static boolean isExposed(ServerConfig config, HostPort address) {
        return new ListenAddress(config, ListenAddress.Names.OF_THIS_MACHINE).isReachableFromOtherMachines(address);
    }

    private static void requireUsable(Path secret) {
        try {
            Secret _ = Secret.read(secret);
        } catch (TlsFileException unusable) {
            throw new ConfigException("secret: " + unusable.getMessage()
                    + (Files.notExists(secret)
                            ? "; copy it from another peer, or create a new ensemble's with `fluxkeeper secret > "
                                    + secret + "`"
                            : ""));
        }
    }

    private static String refusal(ServerConfig config, List<Port> open) {
        String ports =
                open.stream().map(port -> port + " (" + port.flaws() + ")").collect(joining(", "));
        String insecure = "--insecure "
                + Stream.concat(
                                config.access().insecure().stream(),
                                open.stream().map(Port::kind))
                        .distinct()
                        .sorted()
                        .map(PortKind::toString)
                        .collect(joining(","));
        if (config.access().secret() != null) {
            return "these ports would be open in spite of the secret: " + ports
                    + ". Remove `off` and `both` from tls.clients, tls.peers and zookeeper.clientPortTls, or pass "
                    + insecure;
        }
        return "these ports would be open to the network: " + ports
                + ". To close them, run `fluxkeeper secret > secret` once, copy the file to each peer, and start each with"
                + " `fluxkeeper server --secret secret` and its other options."
                + (config.tls() == null
                        ? ""
                        : " With own certificates, require TLS, and set access.required or tls.clientCertificates.")
                + " To leave them open, pass " + insecure
                + ". An ensemble that is in use needs both at first (see rsocket-server/docs/upgrade.md)";
    }
}
