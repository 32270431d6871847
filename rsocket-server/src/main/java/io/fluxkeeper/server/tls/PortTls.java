package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.CertificateCheck;
import io.fluxkeeper.link.tls.ClientTls;
import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.fluxkeeper.server.front.ThrottledLog;
import io.fluxkeeper.server.loop.PeerMeters;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * TLS for one port. TLS is detected from a connection's first byte, so that clients can migrate one by one without a
 * second port. Thread-safe.
 */
public final class PortTls implements AutoCloseable {
    /** No TLS. */
    public static final PortTls OFF = new PortTls(null, true);

    private static final Logger LOG = LoggerFactory.getLogger(PortTls.class);

    /** The first byte of a TLS handshake record. No RSocket frame, ZooKeeper frame or HTTP request starts with it. */
    public static final int HANDSHAKE = 0x16;

    /** What a native client without TLS is told. Clients recognize "requires TLS". */
    public static final String TLS_REQUIRED =
            "this port requires TLS: connect with a token (--token-file, or token(...) in Java) or with --secret;"
                    + " with a password, pass --ca and the output of 'fluxkeeper ca'; if the peers have their own certificates, --tls, or --ca and the CA certificate file";

    private static final String NAME = "fluxkeeper.tls";
    private static final String SSL_NAME = "fluxkeeper.ssl";

    static final String VERSION = "TLSv1.3";

    /** The checks that any server's certificate must pass. */
    public static final List<CertificateCheck> CHECKS =
            List.of(CertificateCheck.CURRENT, CertificateCheck.ISSUERS_CURRENT, CertificateCheck.SERVER_AUTH);

    /**
     * Marks a connection that did not use TLS although its port requires TLS. The value is the port's log for rejected
     * connections.
     */
    private static final AttributeKey<ThrottledLog> TLS_MISSING = AttributeKey.valueOf(PortTls.class, "misses");

    private final @Nullable ReloadedTls tls;
    private final ThrottledLog refusals = new ThrottledLog(LOG, Level.WARN);
    private final boolean plainAllowed;
    private final PlainConnections plain = new PlainConnections();

    PortTls(@Nullable ReloadedTls tls, boolean plainAllowed) {
        this.tls = tls;
        this.plainAllowed = plainAllowed;
    }

    /**
     * Creates the TLS setup for a port. The certificate files are checked for changes every few seconds.
     *
     * @param plainAllowed whether clients may also connect without TLS
     * @param certificatesRequired whether TLS clients must present a certificate
     * @throws IllegalArgumentException naming a file that cannot be used
     */
    public static PortTls of(ReloadingTlsContexts files, boolean plainAllowed, boolean certificatesRequired) {
        ClientAuth clients = certificatesRequired ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
        return new PortTls(new ReloadedTls(files, material -> material.forServer(clients, VERSION)), plainAllowed);
    }

    /** Checks the files ahead of the next periodic check. Blocks. */
    public void reloadNow() {
        if (tls != null) {
            tls.source().reloadIfChanged();
        }
    }

    /** Like {@link #of}, for a certificate from a {@link SecretSource}. A secret issues no certificates to clients. */
    public static PortTls ofSecret(ReloadingTlsContexts secret, boolean plainAllowed) {
        return new PortTls(
                new ReloadedTls(
                        secret, material -> material.forServer(ClientAuth.NONE, VERSION), SecretSource.CHECK_INTERVAL),
                plainAllowed);
    }

    /**
     * Builds the TLS client settings that this peer uses to connect to client ports. Returns null if TLS is off.
     *
     * @param own whether this peer connects to its own port. If so, it trusts only its own certificate, which need not
     *     name the listen address or come from the clients' CA
     */
    public @Nullable ClientTls dialling(boolean own) {
        if (tls == null) {
            return null;
        }
        Supplier<SslContext> context = tls.source().register(material -> {
            // Present the certificate only if it allows client authentication. An unsuitable one would fail the
            // handshake even on a port that requires no certificate.
            boolean presents = CertificateCheck.CLIENT_AUTH.problem(material) == null;
            return new TlsMaterial(
                            presents ? material.key() : null,
                            presents ? material.chain() : List.of(),
                            own ? material.chain().subList(0, 1) : material.authorities())
                    .forClient();
        });
        return new ClientTls(tls.source(), context, null, own);
    }

    /** Registers the gauges for the expiry of the certificates in use. */
    public void registerMeters(PeerMeters meters) {
        registerMeters(meters, "");
    }

    void registerMeters(PeerMeters meters, String prefix) {
        if (tls != null) {
            CertificateExpiry.register(tls.source(), meters, prefix);
        }
    }

    @Nullable String certificateProblem() {
        return tls == null ? null : tls.source().problem();
    }

    /**
     * Registers the meters for connections accepted without TLS.
     *
     * @param from the tag value that says who connects to this port
     */
    public void registerPlainMeters(PeerMeters meters, String from) {
        if (tls != null) {
            plain.registerMeters(meters, from);
        }
    }

    /** Prepares a new connection. Call before anything is read. */
    public void begin(Channel channel, Duration handshakeTimeout) {
        begin(channel, handshakeTimeout, plainAllowed, engine -> {});
    }

    /**
     * Prepares a new connection on another port, which uses this port's certificates with different TLS settings.
     *
     * @param configure sets the protocols and cipher suites
     */
    public void begin(Channel channel, Duration handshakeTimeout, boolean acceptsPlain, Consumer<SSLEngine> configure) {
        if (tls != null) {
            channel.pipeline().addFirst(NAME, new TlsDetector(tls, handshakeTimeout, acceptsPlain, configure));
        }
    }

    /**
     * Whether the client connected without TLS although the port requires TLS. The caller must then reject the
     * connection, at the first point where its protocol can do so.
     */
    public static boolean isMissing(Channel channel) {
        return channel.hasAttr(TLS_MISSING);
    }

    /** Logs that a connection is rejected because TLS {@linkplain #isMissing is missing}. */
    public static void logMissing(Channel channel) {
        channel.attr(TLS_MISSING).get().log("refused " + describe(channel) + ": this port requires TLS");
    }

    private static String describe(Channel channel) {
        return channel.remoteAddress() + " at " + channel.localAddress();
    }

    /** The subject of the client's certificate, in ZooKeeper's format, or null if the client presented none. */
    public static @Nullable String subject(Channel channel) {
        X509Certificate certificate = certificate(channel);
        return certificate == null
                ? null
                : certificate.getSubjectX500Principal().getName();
    }

    /** Whether the certificate that this peer presented on the connection is valid for a host name or address. */
    public static boolean isCertifiedFor(Channel channel, String host) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        Certificate[] own =
                handler == null ? null : handler.engine().getSession().getLocalCertificates();
        return own != null && HostnameMatcher.matches((X509Certificate) own[0], host);
    }

    /** The certificate that the other end presented, or null if it presented none. */
    static @Nullable X509Certificate certificate(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return null;
        }
        try {
            return (X509Certificate) handler.engine().getSession().getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    @Override
    public void close() {
        if (tls != null) {
            tls.close();
        }
    }

    /**
     * Closes the connection after a rejected handshake, without passing the exception on. The failure has already been
     * logged, and Reactor Netty would log it again without a rate limit.
     */
    private static final class RefusalFilter extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (HandshakeFailures.reason(cause) == null) {
                context.fireExceptionCaught(cause);
            } else {
                ChannelFuture _ = context.close();
            }
        }
    }

    /** Inspects the first byte of a connection, installs the TLS handler if needed, and removes itself. */
    private final class TlsDetector extends ByteToMessageDecoder {
        private final ReloadedTls inUse;
        private final Duration timeout;
        private final boolean acceptsPlain;
        private final Consumer<SSLEngine> configure;

        TlsDetector(ReloadedTls inUse, Duration timeout, boolean acceptsPlain, Consumer<SSLEngine> configure) {
            this.inUse = inUse;
            this.timeout = timeout;
            this.acceptsPlain = acceptsPlain;
            this.configure = configure;
        }

        private void logFailure(String connection, Throwable cause) {
            String reason = HandshakeFailures.reason(cause);
            String own = CertificateCheck.firstProblem(CHECKS, inUse.source().material());
            if (reason == null && own == null) {
                LOG.debug("TLS handshake with {} was abandoned", connection, cause);
            } else {
                refusals.log("TLS handshake with " + connection + " failed: "
                        + (reason == null ? "connection closed" : reason)
                        + (own == null ? "" : "; on this peer, " + own));
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.getUnsignedByte(in.readerIndex()) == HANDSHAKE) {
                SslContext now = inUse.context();
                SslHandler handler = now.newHandler(context.alloc());
                configure.accept(handler.engine());
                String connection = describe(context.channel());
                handler.setHandshakeTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
                handler.handshakeFuture().addListener(done -> {
                    if (!done.isSuccess()) {
                        logFailure(connection, done.cause());
                    }
                });
                context.pipeline()
                        .addAfter(context.name(), SSL_NAME, handler)
                        .addAfter(SSL_NAME, null, new RefusalFilter());
            } else if (acceptsPlain) {
                plain.add(context.channel());
            } else {
                context.channel().attr(TLS_MISSING).set(refusals);
            }
            context.pipeline().remove(this); // passes the buffered bytes on to the next handler
        }
    }
}
