package io.fluxkeeper.server;

import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The address on which a socket listens: the configured one, with one exception. Debian and others map the machine's
 * own name to 127.0.1.1 in {@code /etc/hosts}, which other machines cannot reach. A peer with such a name listens on
 * all addresses.
 */
final class ListenAddress {
    private static final Logger LOG = LoggerFactory.getLogger(ListenAddress.class);

    private final ServerConfig config;
    private final Names names;

    ListenAddress(ServerConfig config, Names names) {
        this.config = config;
        this.names = names;
    }

    /** How this machine resolves names. */
    interface Names {
        Names OF_THIS_MACHINE = InetAddress::getByName;

        InetAddress find(String host) throws UnknownHostException;
    }

    /** @param who is meant to connect there, for the log */
    InetSocketAddress of(HostPort configured, String who) {
        String host = configured.host();
        if (!isLoopbackByName(host) || !isForOthers(host)) {
            return configured.socketAddress();
        }
        LOG.warn(
                "{} is a loopback address here (see /etc/hosts), which other machines cannot reach: listening for {}"
                        + " at all addresses",
                host,
                who);
        return new InetSocketAddress(configured.port());
    }

    /** Whether a socket for this configured address accepts connections from other machines. */
    boolean isReachableFromOtherMachines(HostPort configured) {
        String host = configured.host();
        return !isLoopback(host) || (isLoopbackByName(host) && isForOthers(host));
    }

    /** 127.0.0.1 and localhost are taken literally. */
    private boolean isLoopbackByName(String host) {
        boolean isAddress = host.indexOf(':') >= 0 || host.matches("[0-9.]+");
        String name = host.toLowerCase(Locale.ROOT);
        return !isAddress && !name.equals("localhost") && !name.endsWith(".localhost") && isLoopback(host);
    }

    /**
     * If all peers are on this machine, no other needs to connect. For a single peer, 127.0.1.1 was chosen by the
     * system, not by the user.
     */
    private boolean isForOthers(String host) {
        return config.isAlone()
                ? isSystemsOwn(host)
                : config.ensemble().values().stream().anyMatch(peer -> !isLoopback(peer.host()));
    }

    private boolean isLoopback(String host) {
        try {
            return names.find(host).isLoopbackAddress();
        } catch (UnknownHostException unknownYet) {
            return false;
        }
    }

    private boolean isSystemsOwn(String host) {
        try {
            return names.find(host).getHostAddress().equals("127.0.1.1");
        } catch (UnknownHostException unknownYet) {
            return false;
        }
    }
}
