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
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;

/** Opens connections over TCP, all on the client's loop. */
public final class Connector {
    private final ClientLoop loop;
    private final Duration connectTimeout;
    private final KeepAlive keepAlive;
    private final @Nullable ClientTls tls;

    /**
     * @param connectTimeout for one peer, until it has sent something
     * @param keepAlive silence after which the peer is asked for a sign of life
     * @param keepAliveTimeout silence after which the connection counts as dead
     * @param tls null for none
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
     * Connects; call it on the loop. It calls exactly one of the two there within the timeout, though not from within
     * this call. After the returned handle has been disposed of, it calls none, and closes a connection that was made
     * anyway.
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
        return attempt::giveUp;
    }

    private ClientTransport transport(Address address, Attempt attempt) {
        SimulatedHost simulated = loop.simulated();
        if (simulated != null) {
            return simulated.transport(address, keepAlive, attempt);
        }
        return new LinkTransport(
                InetSocketAddress.createUnresolved(address.host(), address.port()),
                loop.names(),
                loop.events(),
                loop.resources(),
                connectTimeout,
                ApiCodec.MESSAGE_BYTES_MAX,
                keepAlive,
                attempt,
                tls);
    }

    /** The failure of an address that did not answer in time. */
    public NotReachableException silence(Address address) {
        return new NotReachableException(address + " did not answer within " + connectTimeout.toMillis() + " ms", null);
    }

    /** One attempt, then the connection's listener. Everything but RSocket's signals happens on the loop. */
    private final class Attempt extends BaseSubscriber<RSocket> implements LiveConnection.Listener {
        private final Address address;
        private final Consumer<Link> connected;
        private final Consumer<Throwable> failed;
        private final Disposable timeout;
        private boolean heard;
        private boolean over;
        private @Nullable Link link;

        Attempt(Address address, Consumer<Link> connected, Consumer<Throwable> failed) {
            this.address = address;
            this.connected = connected;
            this.failed = failed;
            this.timeout = loop.after(connectTimeout, () -> {
                if (!over) {
                    giveUp();
                    failed.accept(silence(address));
                }
            });
        }

        @Override
        protected void hookOnNext(RSocket rsocket) {
            loop.execute(() -> {
                if (over) {
                    rsocket.dispose();
                } else {
                    link = new Link(address, rsocket, loop);
                    rsocket.onClose()
                            .subscribe(
                                    closed -> {}, this::hookOnError, () -> hookOnError(new ClosedChannelException()));
                    connectedOnceHeard();
                }
            });
        }

        @Override
        protected void hookOnError(Throwable error) {
            loop.execute(() -> fail(error));
        }

        @Override
        public void garbled(DecoderException why) {
            loop.execute(() -> {
                if (link != null) { // it was taken for a peer's first word
                    link.violated(why);
                }
                fail(why);
            });
        }

        private void fail(Throwable why) {
            if (!over) {
                giveUp();
                failed.accept(why);
            }
        }

        /** After its last frame has been examined, which may be a refusal. */
        @Override
        public void heard() {
            loop.execute(() -> {
                heard = true;
                connectedOnceHeard();
            });
        }

        private void connectedOnceHeard() {
            if (heard && link != null && !over) {
                end();
                connected.accept(link);
            }
        }

        @Override
        public void silent(String why) {
            if (link != null) {
                link.violated(new SocketTimeoutException(why));
            }
        }

        /** Has no effect after it has ended. */
        void giveUp() {
            if (!over) {
                end();
                cancel();
                if (link != null) {
                    link.close();
                }
            }
        }

        private void end() {
            over = true;
            timeout.dispose();
        }
    }
}
