package io.fluxkeeper.server.takeover;

import io.fluxkeeper.client.connection.StreamErrors;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.link.FrameSplitter;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.front.Operators;
import io.fluxkeeper.server.front.PortKind;
import io.fluxkeeper.server.runtime.PortSecurity;
import io.fluxkeeper.server.runtime.TlsPorts;
import io.fluxkeeper.server.tls.PortTls;
import io.fluxkeeper.server.tls.SecretSource;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.rsocket.ConnectionSetupPayload;
import io.rsocket.DuplexConnection;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketServer;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.transport.netty.TcpDuplexConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;

/**
 * Holds the native port, and turns every client away. The rejection has the state of the take-over, which {@code status}
 * prints. There are no users yet, so on a closed port only the secret's holders get that state.
 */
final class StatusPort implements AutoCloseable {
    private static final Duration CONNECTION_TIME_MAX = Duration.ofSeconds(10);
    private static final int SETUP_BYTES_MAX = 16 << 10;
    private static final String NO_DETAILS = "this peer waits to take over from ZooKeeper; see its log";

    private final PortTls tls;
    private final StandbyPort port;
    private final Operators operators = Operators.withoutTokenFile(Set.of());
    private final Runnable stopFollowingSecret;
    private final boolean admitsAnyone;
    private volatile String note = "not ready: loading ZooKeeper's files";

    StatusPort(ServerConfig config) {
        Path secret = config.access().secret();
        // Without a secret, no operator has a token yet, so a port on loopback tells everybody.
        admitsAnyone = config.access().admits(PortKind.CLIENTS, List.of())
                || (secret == null && !PortSecurity.isExposed(config, config.clients()));
        tls = TlsPorts.ofClients(config, false);
        port = new StandbyPort(
                config, "clients", config.clients(), channel -> tls.begin(channel, CONNECTION_TIME_MAX), this::serve);
        stopFollowingSecret = secret == null ? () -> {} : SecretSource.follow(secret, operators::accept);
    }

    /** @param text must name no znode, because the callers are subject to no ACL */
    void show(String text) {
        note = text;
    }

    private Mono<Void> serve(Connection connection) {
        connection.addHandlerLast(new FrameSplitter(SETUP_BYTES_MAX));
        DuplexConnection frames = new TcpDuplexConnection("standby", connection);
        return RSocketServer.create((setup, requester) -> accept(setup, connection.channel(), frames))
                .asConnectionAcceptor()
                .apply(frames)
                .then(connection.onDispose())
                .timeout(CONNECTION_TIME_MAX);
    }

    private Mono<RSocket> accept(ConnectionSetupPayload setup, Channel channel, DuplexConnection frames) {
        if (PortTls.isMissing(channel)) {
            return Mono.error(new RejectedSetupException(PortTls.TLS_REQUIRED));
        }
        ApiCodec.Format format = ApiCodec.Format.ofMimeType(setup.dataMimeType());
        if (admitsAnyone || !operators.hasSecret() || format == null) {
            return Mono.error(rejection(admitsAnyone));
        }
        // A client logs in with its first request.
        return Mono.just(new RSocket() {
            @Override
            public Mono<Payload> requestResponse(Payload request) {
                frames.sendErrorAndClose(rejection(isOperatorLogin(ApiCodec.of(format), request)));
                return Mono.never();
            }
        });
    }

    private boolean isOperatorLogin(ApiCodec codec, Payload request) {
        byte[] bytes = ByteBufUtil.getBytes(request.data());
        try {
            return operators.isToken(codec.readRequest(ClientRequest.Authenticate.class, bytes, 0, bytes.length)
                    .proof());
        } catch (MalformedRequestException otherRequest) {
            return false;
        }
    }

    private RejectedSetupException rejection(boolean admitted) {
        return new RejectedSetupException(StreamErrors.STANDBY + (admitted ? note : NO_DETAILS));
    }

    @Override
    public void close() {
        port.close();
        tls.close();
        stopFollowingSecret.run();
    }
}
