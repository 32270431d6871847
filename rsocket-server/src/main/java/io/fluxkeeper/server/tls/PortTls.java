package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ReloadingTlsContext;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.loop.PeerMeters;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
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
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS for one port. TLS is detected from a connection's first byte, so that clients can migrate one by one without a
 * second port. Thread-safe.
 */
public final class PortTls implements AutoCloseable {
    /** No TLS. */
    public static final PortTls OFF = new PortTls(null, null, true);

    private static final Logger LOG = LoggerFactory.getLogger(PortTls.class);

    /** The first byte of a TLS handshake record. No RSocket frame, ZooKeeper frame or HTTP request starts with it. */
    private static final int HANDSHAKE = 0x16;

    private static final String NAME = "fluxkeeper.tls";

    static final String VERSION = "TLSv1.3";

    /** Accepted for ZooKeeper clients up to version 3.8, which by default offer no newer TLS version. */
    private static final String OLD_VERSION = "TLSv1.2";

    /** Set on a connection that did not use TLS although the port requires it. */
    private static final AttributeKey<Boolean> TLS_MISSING = AttributeKey.valueOf(PortTls.class, "misses");

    private final @Nullable ReloadedTls tls;
    private final @Nullable CertificateExpiry expiry;
    private final boolean plainAllowed;
    private final PlainConnections plain = new PlainConnections();

    private PortTls(@Nullable ReloadedTls tls, @Nullable CertificateExpiry expiry, boolean plainAllowed) {
        this.tls = tls;
        this.expiry = expiry;
        this.plainAllowed = plainAllowed;
    }

    /**
     * Reads the files, and checks them for changes every few seconds.
     *
     * @param plainAllowed whether clients may also connect without TLS
     * @param certificatesRequired whether TLS clients must present a certificate
     * @throws IllegalArgumentException naming a file that cannot be used
     */
    public static PortTls of(TlsFiles files, boolean plainAllowed, boolean certificatesRequired) {
        ClientAuth clients = certificatesRequired ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
        return of(files, () -> files.forServer(clients, VERSION, OLD_VERSION), plainAllowed);
    }

    static PortTls of(TlsFiles files, Supplier<SslContext> read, boolean plainAllowed) {
        CertificateExpiry expiry = new CertificateExpiry(files);
        ReloadingTlsContext current = new ReloadingTlsContext(files, () -> {
            SslContext context = read.get();
            expiry.read(); // only after a successful load, so that the gauges describe the certificates in use
            return context;
        });
        return new PortTls(new ReloadedTls(current), expiry, plainAllowed);
    }

    /** Registers the gauges for the expiry of the certificates in use. */
    public void registerMeters(PeerMeters meters) {
        if (expiry != null) {
            expiry.registerMeters(meters);
        }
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
        begin(channel, handshakeTimeout, VERSION);
    }

    /** Prepares a new connection on the ZooKeeper port, the only port that also accepts TLS 1.2. */
    public void beginForZooKeeper(Channel channel, Duration handshakeTimeout) {
        begin(channel, handshakeTimeout, VERSION, OLD_VERSION);
    }

    private void begin(Channel channel, Duration handshakeTimeout, String... versions) {
        if (tls != null) {
            channel.pipeline().addFirst(NAME, new TlsDetector(tls, handshakeTimeout, versions));
        }
    }

    /**
     * Whether the client connected without TLS although the port requires TLS. The caller must then reject the
     * connection, at the first point where its protocol can do so.
     */
    public static boolean isMissing(Channel channel) {
        return channel.hasAttr(TLS_MISSING);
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

    /** Inspects the first byte of a connection, installs the TLS handler if needed, and removes itself. */
    private final class TlsDetector extends ByteToMessageDecoder {
        private final ReloadedTls inUse;
        private final Duration timeout;
        private final String[] versions;

        TlsDetector(ReloadedTls inUse, Duration timeout, String[] versions) {
            this.inUse = inUse;
            this.timeout = timeout;
            this.versions = versions;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.getUnsignedByte(in.readerIndex()) == HANDSHAKE) {
                SslContext now = inUse.context();
                SslHandler handler = now.newHandler(context.alloc());
                handler.engine().setEnabledProtocols(versions);
                handler.setHandshakeTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
                handler.handshakeFuture().addListener(done -> {
                    if (!done.isSuccess()) {
                        LOG.debug(
                                "TLS handshake with {} failed: {}",
                                context.channel().remoteAddress(),
                                done.cause());
                    }
                });
                context.pipeline().addAfter(context.name(), "fluxkeeper.ssl", handler);
            } else if (plainAllowed) {
                plain.add(context.channel());
            } else {
                context.channel().attr(TLS_MISSING).set(true);
            }
            context.pipeline().remove(this); // passes the buffered bytes on to the next handler
        }
    }
}
