package io.fluxkeeper.client.connection;

import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.link.KeepAlive;
import io.fluxkeeper.link.LinkTransport;
import io.fluxkeeper.link.LiveConnection;
import io.fluxkeeper.link.tls.ClientTls;
import io.netty.handler.codec.DecoderException;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.ClientTransport;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Mono;

/** Opens TCP connections on the client's event loop. */
public final class Connector {
    private final ClientLoop loop;
    private final Duration connectTimeout;
    private final KeepAlive keepAlive;
    private final @Nullable ClientTls tls;

    /**
     * @param connectTimeout how long to wait for a peer's first bytes
     * @param keepAlive idle time after which a keep-alive is sent
     * @param keepAliveTimeout idle time after which the connection is considered dead
     * @param tls null for plaintext
     */
    public Connector(
            ClientLoop loop,
            Duration connectTimeout,
            Duration keepAlive,
            Duration keepAliveTimeout,
            @Nullable ClientTls tls) {
        this.tls = tls;
        this.loop = loop;
        this.connectTimeout = connectTimeout;
        this.keepAlive = new KeepAlive(keepAlive, keepAliveTimeout);
    }

    /**
     * Connects to a peer; must be called on the event loop. Exactly one of the two callbacks runs on the loop within
     * the timeout, never from within this call. Disposing the result suppresses both callbacks and closes a connection
     * that completes afterwards.
     */
    public Disposable connect(Address address, Consumer<Link> connected, Consumer<Throwable> failed) {
        Attempt attempt = new Attempt(address, connected, failed);
        RSocketConnector.create()
                .dataMimeType(ApiCodec.Format.CBOR.mimeType())
                .metadataMimeType(WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString())
                .keepAlive(LiveConnection.OFF, LiveConnection.OFF)
                .maxInboundPayloadSize(ApiCodec.MESSAGE_BYTES_MAX)
                .payloadDecoder(PayloadDecoder.ZERO_COPY)
                .connect(new ReportingTransport(transport(address, attempt), loop))
                .subscribe(attempt);
        return attempt::abort;
    }

    private ClientTransport transport(Address address, Attempt attempt) {
        SimulatedHost simulated = loop.simulated();
        if (simulated != null) {
            return simulated.transport(address, keepAlive, attempt);
        }
        LinkTransport transport = new LinkTransport(
                InetSocketAddress.createUnresolved(address.host(), address.port()),
                address.ips().isEmpty()
                        ? loop.names()
                        : host -> Mono.just(address.ips().stream()
                                .map(ip -> new InetSocketAddress(ip, address.port()))
                                .toList()),
                loop.events(),
                loop.resources(),
                connectTimeout,
                ApiCodec.MESSAGE_BYTES_MAX,
                keepAlive,
                attempt,
                tls);
        attempt.serverChain = transport::serverChain;
        return transport;
    }

    /** Returns the error for a peer that answered the connection's setup, but not its first request. */
    public NotReachableException notServingError(Address address) {
        return new NotReachableException(
                address + " is reachable, but did not serve within " + connectTimeout.toMillis()
                        + " ms; it may have no quorum",
                null);
    }

    private NotReachableException timeoutError(Address address) {
        return new NotReachableException(address + " did not answer within " + connectTimeout.toMillis() + " ms", null);
    }

    /**
     * A connection attempt, which then serves as the connection's listener. Everything except RSocket's signals runs on
     * the event loop.
     */
    private final class Attempt extends BaseSubscriber<RSocket> implements LiveConnection.Listener {
        private final Address address;
        private final Consumer<Link> connected;
        private final Consumer<Throwable> failed;
        private final Disposable timeout;
        private Supplier<List<X509Certificate>> serverChain = List::of;
        private boolean onFirstBytes;
        private boolean finished;
        private @Nullable Link link;

        Attempt(Address address, Consumer<Link> connected, Consumer<Throwable> failed) {
            this.address = address;
            this.connected = connected;
            this.failed = failed;
            this.timeout = loop.after(connectTimeout, () -> {
                if (!finished) {
                    abort();
                    failed.accept(timeoutError(address));
                }
            });
        }

        @Override
        protected void hookOnNext(RSocket rsocket) {
            loop.execute(() -> {
                if (finished) {
                    rsocket.dispose();
                } else {
                    link = new Link(address, rsocket, loop, serverChain.get());
                    rsocket.onClose()
                            .subscribe(
                                    closed -> {}, this::hookOnError, () -> hookOnError(new ClosedChannelException()));
                    completeIfReady();
                }
            });
        }

        @Override
        protected void hookOnError(Throwable error) {
            loop.execute(() -> fail(error));
        }

        @Override
        public void onInvalidFrame(DecoderException why) {
            loop.execute(() -> {
                // Failing the connection attempt is not enough. An attempt succeeds as soon as any bytes arrive, even
                // invalid ones, so the connection may already be in use and must be closed too.
                if (link != null) {
                    link.violated(why);
                }
                fail(why);
            });
        }

        private void fail(Throwable why) {
            if (!finished) {
                abort();
                failed.accept(why);
            }
        }

        /**
         * Reports the connection in a later event loop task. The first frame may be a rejection, and RSocket must
         * process that frame before the attempt counts as successful.
         */
        @Override
        public void onFirstBytes() {
            loop.execute(() -> {
                onFirstBytes = true;
                completeIfReady();
            });
        }

        private void completeIfReady() {
            if (onFirstBytes && link != null && !finished) {
                end();
                connected.accept(link);
            }
        }

        @Override
        public void onTimeout(String why) {
            if (link != null) {
                link.violated(new SocketTimeoutException(why));
            }
        }

        /** Aborts the attempt, unless it has already finished. */
        void abort() {
            if (!finished) {
                end();
                cancel();
                if (link != null) {
                    link.close();
                }
            }
        }

        private void end() {
            finished = true;
            timeout.dispose();
        }
    }
}
