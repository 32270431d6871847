package io.fluxkeeper.link;

import io.fluxkeeper.link.tls.ClientTls;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.resolver.NoopAddressResolverGroup;
import io.netty.util.concurrent.Future;
import io.rsocket.DuplexConnection;
import io.rsocket.transport.ClientTransport;
import io.rsocket.transport.netty.TcpDuplexConnection;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.netty.Connection;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpClient;

/**
 * An RSocket TCP transport that races a host's addresses (Happy Eyeballs). The attempts and the resulting connection
 * run on one event loop.
 */
public final class LinkTransport implements ClientTransport {
    /**
     * Delay before the next address is tried in parallel (RFC 8305, section 8). A healthy host normally accepts sooner.
     */
    static final Duration HEAD_START = Duration.ofMillis(250);

    private final InetSocketAddress host;
    private final Function<InetSocketAddress, Mono<List<InetSocketAddress>>> names;
    private final EventLoop loop;
    private final TcpClient client;
    private final int frameBytesMax;
    private final @Nullable ClientTls tls;
    private final Function<Connection, DuplexConnection> withKeepAlive;
    private volatile List<X509Certificate> serverChain = List.of();

    /**
     * @param host the address to connect to. Pass it unresolved, so that the name is looked up for each connection
     * @param names resolves a host to its addresses
     * @param loops the group that {@code loop} belongs to
     * @param connectTimeout the timeout for connecting to each address; the caller limits the total time
     * @param keepAlive the keep-alive parameters; see {@link LiveConnection#dialled}
     */
    public LinkTransport(
            InetSocketAddress host,
            Function<InetSocketAddress, Mono<List<InetSocketAddress>>> names,
            EventLoop loop,
            LoopResources loops,
            Duration connectTimeout,
            int frameBytesMax,
            KeepAlive keepAlive,
            LiveConnection.Listener listener) {
        this(host, names, loop, loops, connectTimeout, frameBytesMax, keepAlive, listener, null);
    }

    /** @param tls null for plaintext */
    public LinkTransport(
            InetSocketAddress host,
            Function<InetSocketAddress, Mono<List<InetSocketAddress>>> names,
            EventLoop loop,
            LoopResources loops,
            Duration connectTimeout,
            int frameBytesMax,
            KeepAlive keepAlive,
            LiveConnection.Listener listener,
            @Nullable ClientTls tls) {
        this.host = host;
        this.names = names;
        this.loop = loop;
        this.frameBytesMax = frameBytesMax;
        this.tls = tls;
        this.client = TcpClient.newConnection()
                // The addresses are already resolved, so Netty needs no resolver. Set the no-op resolver before calling
                // runOn(); otherwise runOn() creates a DNS resolver that is never closed.
                .resolver(NoopAddressResolverGroup.INSTANCE)
                .runOn(loops)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        Math.min(connectTimeout.toMillis(), Integer.MAX_VALUE))
                .doOnChannelInit((observer, channel, remote) -> {
                    if (tls != null) {
                        tls.install(channel, host, connectTimeout);
                    }
                })
                .doOnConnected(tcp -> tcp.addHandlerLast(new TextProtocolDetector())
                        .addHandlerLast(new FrameSplitter(frameBytesMax)));
        this.withKeepAlive = tcp -> LiveConnection.dialled(
                new BatchingConnection(new TcpDuplexConnection("client", tcp), tcp.channel()),
                tcp.channel(),
                keepAlive,
                listener);
    }

    @Override
    public int maxFrameLength() {
        return frameBytesMax;
    }

    @Override
    public Mono<DuplexConnection> connect() {
        Mono<List<InetSocketAddress>> addresses = names.apply(host);
        return (tls == null ? addresses : tls.reloadIfChanged().then(addresses)).flatMap(this::connectToOneOf);
    }

    /** The certificates that the server of the latest connection has presented; empty without TLS. */
    public List<X509Certificate> serverChain() {
        return serverChain;
    }

    private Mono<DuplexConnection> connectToOneOf(List<InetSocketAddress> addresses) {
        return Mono.<Connection>create(sink -> loop.execute(new Dialling(addresses, sink)::begin))
                .handle((tcp, sink) -> {
                    if (tcp.isDisposed()) { // closed immediately, e.g. by a port forwarder without a backend
                        sink.error(new ClosedChannelException());
                    } else {
                        serverChain = ClientTls.remoteChain(tcp.channel());
                        sink.next(withKeepAlive.apply(tcp));
                    }
                });
    }

    /** Connects to a host by racing its addresses. Confined to the event loop. */
    private final class Dialling implements HappyEyeballs.Listener<InetSocketAddress, Connection> {
        private final MonoSink<Connection> sink;
        private final HappyEyeballs<InetSocketAddress, Connection> addresses;
        private @Nullable Connection reached;
        private @Nullable Throwable firstFailure;

        Dialling(List<InetSocketAddress> all, MonoSink<Connection> sink) {
            this.sink = sink;
            Iterator<InetSocketAddress> each = all.iterator();
            this.addresses = new HappyEyeballs<>(
                    each::next, all.size(), HEAD_START, LinkTransport.this::after, LinkTransport.this::dial, this);
        }

        void begin() {
            sink.onCancel(() -> loop.execute(this::abandon));
            addresses.begin();
        }

        private void abandon() {
            addresses.dispose();
            if (reached != null) { // an attempt succeeded just before the cancellation ran: close its connection
                reached.dispose();
            }
        }

        @Override
        public void reached(InetSocketAddress address, Connection connection) {
            reached = connection;
            sink.success(connection);
        }

        /**
         * When all addresses have failed, reports the earliest failure. That failure is usually the most informative:
         * an immediate rejection says more than a later timeout or an unreachable network.
         */
        @Override
        public void failed(InetSocketAddress address, Throwable why, boolean last) {
            firstFailure = firstFailure == null ? why : firstFailure;
            if (last) {
                sink.error(firstFailure);
            }
        }
    }

    private Disposable dial(InetSocketAddress address, Consumer<Connection> reached, Consumer<Throwable> failed) {
        Dialled dialled = new Dialled(reached, failed);
        client.remoteAddress(() -> address).connect().subscribe(dialled);
        return dialled::abandon;
    }

    /** A connection attempt to a single address. Its mutable state is confined to the event loop. */
    private final class Dialled extends BaseSubscriber<Connection> {
        private final Consumer<Connection> reached;
        private final Consumer<Throwable> failed;
        private boolean abandoned;

        Dialled(Consumer<Connection> reached, Consumer<Throwable> failed) {
            this.reached = reached;
            this.failed = failed;
        }

        void abandon() {
            abandoned = true;
            cancel();
        }

        @Override
        protected void hookOnNext(Connection connection) {
            SslHandler tls = connection.channel().pipeline().get(SslHandler.class);
            if (tls == null) {
                connected(connection);
                return;
            }
            tls.handshakeFuture().addListener(handshake -> {
                if (handshake.isSuccess()) {
                    connected(connection);
                } else {
                    connection.dispose();
                    hookOnError(Objects.requireNonNull(handshake.cause()));
                }
            });
        }

        private void connected(Connection connection) {
            loop.execute(() -> {
                if (abandoned) {
                    connection.dispose();
                } else {
                    reached.accept(connection);
                }
            });
        }

        @Override
        protected void hookOnError(Throwable error) {
            loop.execute(() -> failed.accept(error));
        }
    }

    private Disposable after(Duration delay, Runnable task) {
        Future<?> scheduled = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }
}
