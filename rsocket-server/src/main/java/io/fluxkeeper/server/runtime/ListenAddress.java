package io.fluxkeeper.server.runtime;

import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the bind address for a configured address. Debian and others map the machine's hostname to 127.0.1.1 in
 * {@code /etc/hosts}, which other machines cannot reach, so a peer configured with such a name binds to all addresses.
 * Any other address is used as configured.
 */
final class ListenAddress {
    private static final Logger LOG = LoggerFactory.getLogger(ListenAddress.class);

    private final ServerConfig config;
    private final Names names;

    ListenAddress(ServerConfig config, Names names) {
        this.config = config;
        this.names = names;
    }

    /** Resolves host names. */
    interface Names {
        Names OF_THIS_MACHINE = InetAddress::getByName;

        InetAddress find(String host) throws UnknownHostException;
    }

    /**
     * Returns the address to bind.
     *
     * @param who names the port's users in the log message, such as "peers" or "clients"
     */
    InetSocketAddress of(HostPort configured, String who) {
        String host = configured.host();
        if (!isLoopbackByName(host) || !expectsRemoteConnections(host)) {
            return configured.socketAddress();
        }
        LOG.warn(
                "{} is a loopback address here (see /etc/hosts), which other machines cannot reach: listening for {}"
                        + " on all addresses",
                host,
                who);
        return new InetSocketAddress(configured.port());
    }

    /** Whether a socket for this configured address accepts connections from other machines. */
    boolean isReachableFromOtherMachines(HostPort configured) {
        String host = configured.host();
        return !isLoopback(host) || (isLoopbackByName(host) && expectsRemoteConnections(host));
    }

    /** Whether this is a host name that resolves to loopback. IP literals and localhost do not count. */
    private boolean isLoopbackByName(String host) {
        boolean isAddress = host.indexOf(':') >= 0 || host.matches("[0-9.]+");
        String name = host.toLowerCase(Locale.ROOT);
        return !isAddress && !name.equals("localhost") && !name.endsWith(".localhost") && isLoopback(host);
    }

    /**
     * Whether other machines are expected to connect. In an ensemble of several peers, they are expected if any peer
     * has a non-loopback host. For a single peer, they are expected if its host name resolves to 127.0.1.1: the OS
     * creates that mapping, so it does not mean that the user wants local connections only.
     */
    private boolean expectsRemoteConnections(String host) {
        return config.isAlone()
                ? resolvesToDebianLoopback(host)
                : config.ensemble().values().stream().anyMatch(peer -> !isLoopback(peer.host()));
    }

    private boolean isLoopback(String host) {
        try {
            return names.find(host).isLoopbackAddress();
        } catch (UnknownHostException unknownYet) {
            return false;
        }
    }

    private boolean resolvesToDebianLoopback(String host) {
        try {
            return names.find(host).getHostAddress().equals("127.0.1.1");
        } catch (UnknownHostException unknownYet) {
            return false;
        }
    }
}
