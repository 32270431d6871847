package io.fluxkeeper.server.runtime;

import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.config.ZooKeeperTls;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.zookeeper.ZooKeeperListener;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;

/** The bound ports for ZooKeeper clients: {@code zookeeper.clientPort}, the secure port, or both. */
final class ZooKeeperPorts {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperPorts.class);

    private final List<Bound> bound = new ArrayList<>();
    private @Nullable HostPort secureAddress;

    record Bound(HostPort address, DisposableServer server) {}

    static boolean isEnabled(ServerConfig config) {
        return config.zooKeeper() != null || securePort(config) != null;
    }

    /** Blocks until the ports are bound. */
    ZooKeeperPorts(ServerConfig config, ZooKeeperListener listener, FrontServices front) {
        HostPort regular = config.zooKeeper();
        HostPort secure = securePort(config);
        try {
            if (regular != null) {
                bind(
                        config,
                        listener,
                        new Listening.Port("ZooKeeper clients", regular),
                        beginTls(config.tls(), front, false));
                listener.bound(primary().address().port(), false);
            }
            if (secure != null) {
                bind(
                        config,
                        listener,
                        new Listening.Port("ZooKeeper clients with TLS", secure),
                        beginTls(config.tls(), front, true));
                secureAddress = bound.get(bound.size() - 1).address();
                listener.bound(secureAddress.port(), true);
                LOG.info("listening for ZooKeeper clients with TLS at {}", secureAddress);
            }
        } catch (StartException failure) {
            bound.forEach(port -> port.server().dispose());
            throw failure;
        }
    }

    /**
     * Returns the port to report and advertise. That is the regular client port if it is enabled, and otherwise the
     * secure port.
     */
    Bound primary() {
        return bound.get(0);
    }

    @Nullable HostPort secureAddress() {
        return secureAddress;
    }

    Mono<Void> stopAccepting() {
        return Flux.fromIterable(bound)
                .flatMap(port -> Listening.stopAccepting(port.server()))
                .then();
    }

    private void bind(
            ServerConfig config, ZooKeeperListener listener, Listening.Port port, Consumer<Channel> beginTls) {
        DisposableServer server = Listening.listen(
                List.of(port), listener.start(Listening.address(config, port.address(), port.who()), beginTls));
        bound.add(new Bound(Listening.at(port.address().host(), server.address()), server));
    }

    private static @Nullable HostPort securePort(ServerConfig config) {
        TlsSettings tls = config.tls();
        return tls == null ? null : tls.zooKeeper().securePort();
    }

    private static Consumer<Channel> beginTls(@Nullable TlsSettings settings, FrontServices front, boolean secure) {
        if (settings == null || (!secure && settings.zooKeeper().clientPort() == TlsUse.OFF)) {
            return channel -> {};
        }
        ZooKeeperTls tls = settings.zooKeeper();
        boolean acceptsPlain = !secure && tls.clientPort() == TlsUse.BOTH;
        return channel -> front.tls().begin(channel, front.limits().setupTimeout(), acceptsPlain, engine -> {
            engine.setEnabledProtocols(tls.protocols().toArray(String[]::new));
            if (!tls.cipherSuites().isEmpty()) {
                engine.setEnabledCipherSuites(tls.cipherSuites().toArray(String[]::new));
            }
        });
    }
}
