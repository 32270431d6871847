package io.fluxkeeper.server.takeover;

import io.fluxkeeper.client.connection.StreamErrors;
import io.fluxkeeper.link.FrameSplitter;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.runtime.TlsPorts;
import io.fluxkeeper.server.tls.PortTls;
import io.netty.channel.Channel;
import io.rsocket.core.RSocketServer;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.transport.netty.TcpDuplexConnection;
import java.net.InetSocketAddress;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;

/** Holds the native port, and turns every client away with the state of the take-over, which {@code status} prints. */
final class StatusPort implements AutoCloseable {
    private static final Duration CONNECTION_TIME_MAX = Duration.ofSeconds(10);
    private static final int SETUP_BYTES_MAX = 16 << 10;

    private final PortTls tls;
    private final StandbyPort port;
    private final boolean admitsAnyone;
    private volatile String note = "not ready: loading ZooKeeper's files";

    StatusPort(ServerConfig config) {
        admitsAnyone = config.access().required().isEmpty();
        tls = TlsPorts.ofClients(config, false);
        port = new StandbyPort(
                config, "clients", config.clients(), channel -> tls.begin(channel, CONNECTION_TIME_MAX), this::serve);
    }

    /** @param text must name no znode, because callers do not authenticate */
    void show(String text) {
        note = text;
    }

    private Mono<Void> serve(Connection connection) {
        connection.addHandlerLast(new FrameSplitter(SETUP_BYTES_MAX));
        return RSocketServer.create(
                        (setup, requester) -> Mono.error(new RejectedSetupException(noteFor(connection.channel()))))
                .asConnectionAcceptor()
                .apply(new TcpDuplexConnection("standby", connection))
                .then(connection.onDispose())
                .timeout(CONNECTION_TIME_MAX);
    }

    private String noteFor(Channel channel) {
        if (PortTls.isMissing(channel)) {
            return "this port requires TLS: connect with --tls, or with --ca and the CA certificate file";
        }
        boolean local = channel.remoteAddress() instanceof InetSocketAddress remote
                && remote.getAddress().isLoopbackAddress();
        return StreamErrors.STANDBY
                + (admitsAnyone || local ? note : "this peer waits to take over from ZooKeeper; see its log");
    }

    @Override
    public void close() {
        port.close();
        tls.close();
    }
}
