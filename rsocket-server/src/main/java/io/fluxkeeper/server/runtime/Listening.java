package io.fluxkeeper.server.runtime;

import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import reactor.core.publisher.Mono;
import reactor.netty.ChannelBindException;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;

/** Helpers for binding a peer's ports and reporting bind failures. */
public final class Listening {
    private static final Duration LISTEN_TIME = Duration.ofSeconds(30);

    private Listening() {}

    /**
     * A port to bind.
     *
     * @param who names the port's users in error messages, such as "peers" or "clients"
     */
    record Port(String who, HostPort address) {}

    /** Waits for a listener to bind its ports. On failure, throws an exception that names the port and the cause. */
    static <T> T listen(List<Port> ports, Mono<T> start) {
        try {
            return Objects.requireNonNull(start.block(LISTEN_TIME), "the listener did not start");
        } catch (RuntimeException failure) {
            Throwable cause = failure;
            Port port = ports.get(0);
            while (cause.getCause() != null && !(cause instanceof BindException)) {
                if (cause instanceof ChannelBindException notBound) {
                    port = withNumber(notBound.localPort(), ports);
                }
                cause = cause.getCause();
            }
            throw new StartException(
                    "cannot listen for " + port.who() + " at " + port.address() + ": " + reason(cause), failure);
        }
    }

    /** Binds a server to a configured address, and blocks until it listens. */
    public static DisposableServer listen(ServerConfig config, String who, HostPort configured, TcpServer server) {
        InetSocketAddress address = address(config, configured, who);
        return listen(
                List.of(new Port(who, configured)),
                server.bindAddress(() -> address).bind());
    }

    private static Port withNumber(int number, List<Port> ports) {
        return ports.stream()
                .filter(port -> port.address().port() == number)
                .findFirst()
                .orElse(ports.get(0));
    }

    /** Returns the OS error without the transport's prefix ({@code bind(..) failed with error(-98): …}). */
    private static String reason(Throwable cause) {
        if (cause instanceof UnresolvedAddressException) {
            return "the host name cannot be resolved";
        }
        String message = cause.getMessage();
        return message == null
                ? cause.toString()
                : message.substring(message.lastIndexOf(": ") + 1).strip();
    }

    static InetSocketAddress address(ServerConfig config, HostPort configured, String who) {
        return new ListenAddress(config, ListenAddress.Names.OF_THIS_MACHINE).of(configured, who);
    }

    /** Closes the listening socket. Existing connections stay open. */
    static Mono<Void> stopAccepting(DisposableServer server) {
        return Mono.defer(() -> {
            server.dispose();
            return server.onDispose();
        });
    }

    /** Combines the configured host with the bound port. */
    static HostPort at(String host, SocketAddress bound) {
        return new HostPort(host, ((InetSocketAddress) bound).getPort());
    }
}
