package io.fluxkeeper.server.client;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.PartialFrameBudget;
import io.fluxkeeper.server.front.TimeSlicedReads;
import io.fluxkeeper.server.loop.PeerMeters;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.rsocket.DuplexConnection;
import io.rsocket.exceptions.ConnectionErrorException;
import io.rsocket.transport.netty.TcpDuplexConnection;
import io.rsocket.transport.netty.WebsocketDuplexConnection;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.DisposableChannel;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.WebsocketServerSpec;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpServer;
import reactor.netty.transport.ServerTransport;

/** Listens for clients: RSocket over TCP, and over WebSocket if enabled. */
public final class ClientListener {
    /** The length prefix of each RSocket frame on TCP. */
    private static final int TCP_FRAMING_BYTES = 3;

    /**
     * Limits the bytes that the kernel accepts but cannot send yet (TCP_NOTSENT_LOWAT). By default, the kernel accepts
     * megabytes for a client that does not read, which delays back-pressure: a stream pauses only when another {@code
     * streamBytesHigh} bytes are queued in this process. Systems without this socket option get a small send buffer
     * instead, which also limits throughput to distant clients.
     */
    private static final long NOT_SENT_BYTES_MAX = 16 << 10;

    /** The send buffer size on systems without TCP_NOTSENT_LOWAT. Linux doubles this value. */
    static final int SEND_BUFFER_BYTES = 128 << 10;

    private final ClientServices services;
    private final LoopResources loops;

    /**
     * Creates a listener that has its own memory budget for watches.
     *
     * @param meters registers the metrics {@code fluxkeeper.client.*}
     * @param loops the event loops to run on; the caller must dispose of them after {@link Listening#stop}
     */
    public ClientListener(FrontServices front, PeerMeters meters, LoopResources loops) {
        this(
                front,
                new WatchBudget(front.limits().watchBytesMax(), new AtomicLong()::addAndGet),
                meters,
                loops,
                PeerRelay.Members.NONE);
    }

    /**
     * Creates a listener that shares its memory budget for watches with the replica.
     *
     * @param watchBudget the shared budget; the replica counts the watches of ZooKeeper clients against it
     */
    public ClientListener(
            FrontServices front,
            WatchBudget watchBudget,
            PeerMeters meters,
            LoopResources loops,
            PeerRelay.Members members) {
        ClientPortMetrics metrics = new ClientPortMetrics(meters, front, watchBudget);
        this.services = new ClientServices(
                front, watchBudget, new LoopEncoders(), metrics, new PeerQueries(front, metrics, members));
        this.loops = loops;
    }

    public PeerRelay relay() {
        return services.queries().relay();
    }

    /**
     * Starts listening.
     *
     * @param tcp the TCP address; port 0 picks a free port
     * @param webSocket the WebSocket address, or null to disable WebSocket
     */
    public Mono<Listening> start(InetSocketAddress tcp, @Nullable InetSocketAddress webSocket) {
        return start(tcp, webSocket, AllowedOrigins.NONE);
    }

    /**
     * Starts listening, and also accepts WebSocket connections from the given origins.
     *
     * @param origins the web pages that may connect by WebSocket
     */
    public Mono<Listening> start(InetSocketAddress tcp, @Nullable InetSocketAddress webSocket, AllowedOrigins origins) {
        Mono<DisposableServer> tcpServer =
                tcpServer(tcp).doOnNext(server -> services.queries().listeningAt((InetSocketAddress) server.address()));
        if (webSocket == null) {
            return tcpServer.map(server -> new Listening(server, null));
        }
        return tcpServer.flatMap(server -> webSocketServer(webSocket, origins)
                .map(second -> new Listening(server, second))
                .onErrorResume(notBound -> {
                    server.dispose();
                    return server.onDispose().then(Mono.error(notBound));
                }));
    }

    /**
     * Serves an in-process connection that has no socket. Call on its event loop.
     *
     * @param frames carries the channel's complete frames
     */
    public Mono<Void> accept(Channel channel, DuplexConnection frames) {
        begin(channel);
        Connection connection = Connection.from(channel);
        return serve(frames, connection, 0, unfinished(connection, frames));
    }

    private Mono<DisposableServer> tcpServer(InetSocketAddress address) {
        return withBufferLimits(TcpServer.create())
                .bindAddress(() -> address)
                .runOn(loops)
                .doOnChannelInit((observer, channel, remote) -> beginSocket(channel))
                .doOnConnection(connection -> {
                    DuplexConnection transport = new TcpDuplexConnection("server", connection);
                    PartialFrameBudget.FrameAccount unfinished = unfinished(connection, transport);
                    connection.addHandlerLast(new FrameDecoder(unfinished));
                    serve(transport, connection, TCP_FRAMING_BYTES, unfinished)
                            .then(Mono.<Void>never())
                            .subscribe(connection.disposeSubscriber());
                })
                .bind()
                .cast(DisposableServer.class);
    }

    private Mono<DisposableServer> webSocketServer(InetSocketAddress address, AllowedOrigins origins) {
        WebsocketServerSpec spec = WebsocketServerSpec.builder()
                .maxFramePayloadLength(FrameGate.FRAME_BYTES_MAX)
                .build();
        return withBufferLimits(HttpServer.create())
                .bindAddress(() -> address)
                .runOn(loops)
                .doOnChannelInit((observer, channel, remote) -> beginSocket(channel))
                .handle((request, response) -> {
                    if (!WebSocketUpgrade.isRequested(request)) {
                        return WebSocketUpgrade.require(response);
                    }
                    return origins.isForeign(request)
                            ? origins.refuse(request, response)
                            : response.sendWebsocket(
                                    (in, out) -> serveMessages((Connection) in).then(out.neverComplete()), spec);
                })
                .bind()
                .cast(DisposableServer.class);
    }

    private void beginSocket(Channel channel) {
        TimeSlicedReads.install(channel);
        begin(channel);
    }

    private void begin(Channel channel) {
        ClientHandshake.begin(channel, services);
        services.front().tls().begin(channel, services.limits().setupTimeout());
    }

    private Mono<Void> serveMessages(Connection connection) {
        DuplexConnection transport = new WebsocketDuplexConnection("server", connection);
        PartialFrameBudget.FrameAccount unfinished = unfinished(connection, transport);
        MessageDecoder messages =
                new MessageDecoder(unfinished, services.limits().requestBytesMax());
        connection.channel().pipeline().replace(WebSocketFrameDecoder.class, "fluxkeeper.messages", messages);
        return serve(transport, connection, 0, unfinished);
    }

    private static <T extends ServerTransport<T, ?>> T withBufferLimits(T server) {
        return LoopResources.hasNativeSupport() && Epoll.isAvailable()
                ? server.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, NOT_SENT_BYTES_MAX)
                : server.childOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES);
    }

    private PartialFrameBudget.FrameAccount unfinished(Connection connection, DuplexConnection transport) {
        return services.unfinished().new FrameAccount(connection.channel(), why -> {
            services.metrics().closedForUnfinishedBytes();
            transport.sendErrorAndClose(new ConnectionErrorException(why));
        });
    }

    private static Mono<Void> serve(
            DuplexConnection transport,
            Connection connection,
            int framingBytes,
            PartialFrameBudget.FrameAccount unfinished) {
        ClientHandshake handshake = ClientHandshake.of(connection.channel());
        // ClientHandshake has already rejected and closed this channel.
        if (handshake == null) {
            transport.dispose();
            return Mono.empty();
        }
        return handshake.serve(transport, connection, framingBytes, unfinished);
    }

    /** The running listeners. */
    public final class Listening {
        private final DisposableServer tcp;
        private final @Nullable DisposableServer webSocket;

        private Listening(DisposableServer tcp, @Nullable DisposableServer webSocket) {
            this.tcp = tcp;
            this.webSocket = webSocket;
        }

        public InetSocketAddress tcpAddress() {
            return (InetSocketAddress) tcp.address();
        }

        /** Returns the WebSocket address, or null if WebSocket is disabled. */
        public @Nullable InetSocketAddress webSocketAddress() {
            return webSocket == null ? null : (InetSocketAddress) webSocket.address();
        }

        /** Accepts no more connections; existing ones continue. Completes when the sockets are closed. */
        public Mono<Void> stopAccepting() {
            return Flux.just(tcp)
                    .concatWith(Mono.justOrEmpty(webSocket))
                    .doOnNext(DisposableChannel::dispose)
                    .flatMap(DisposableChannel::onDispose)
                    .then();
        }

        /**
         * Stops accepting connections, and tells existing clients that the peer is stopping. Completes when all
         * connections are closed. If a client does not read the message in time, its connection is aborted.
         */
        public Mono<Void> stop(String reason) {
            return stopAccepting().then(services.port().closeAll(reason));
        }
    }
}
