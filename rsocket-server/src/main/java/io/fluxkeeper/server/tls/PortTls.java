package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.CurrentTls;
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
 * TLS at a port. A connection that begins with it is known by its first byte, so that clients can change over
 * one by one without another port. Thread-safe.
 */
public final class PortTls implements AutoCloseable {
    /** None at all. */
    public static final PortTls OFF = new PortTls(null, null, true);

    private static final Logger LOG = LoggerFactory.getLogger(PortTls.class);

    /** What the first record of a handshake begins with. No frame of RSocket or ZooKeeper does, nor does HTTP. */
    private static final int HANDSHAKE = 0x16;

    private static final String NAME = "fluxkeeper.tls";

    static final String VERSION = "TLSv1.3";

    /** ZooKeeper's clients up to 3.8 offer nothing newer unless they are told to. */
    private static final String OLD_VERSION = "TLSv1.2";

    /** On a connection that ought to have begun with TLS and did not. */
    private static final AttributeKey<Boolean> MISSES_TLS = AttributeKey.valueOf(PortTls.class, "misses");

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
     * Reads the files, and looks every few seconds whether they have changed.
     *
     * @param plainAllowed whether clients may also come without it
     * @param certificatesRequired whether they have to show one, if they come with it
     * @throws IllegalArgumentException naming a file that cannot be used
     */
    public static PortTls of(TlsFiles files, boolean plainAllowed, boolean certificatesRequired) {
        ClientAuth clients = certificatesRequired ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
        return of(files, () -> files.forServer(clients, VERSION, OLD_VERSION), plainAllowed);
    }

    static PortTls of(TlsFiles files, Supplier<SslContext> read, boolean plainAllowed) {
        CertificateExpiry expiry = new CertificateExpiry(files);
        CurrentTls current = new CurrentTls(files, () -> {
            SslContext context = read.get();
            expiry.read(); // of what is in use, which is not what is in files that do not fit each other
            return context;
        });
        return new PortTls(new ReloadedTls(current), expiry, plainAllowed);
    }

    /** Tells when the certificates in use expire. */
    public void tell(PeerMeters meters) {
        if (expiry != null) {
            expiry.tell(meters);
        }
    }

    /** Tells how many are let in without TLS. @param from who comes to this port */
    public void tellPlain(PeerMeters meters, String from) {
        if (tls != null) {
            plain.tell(meters, from);
        }
    }

    /** Before anything is read of a new connection. */
    public void begin(Channel channel, Duration patience) {
        begin(channel, patience, VERSION);
    }

    /** Likewise, at the only port that takes TLS 1.2 too. */
    public void beginForZooKeeper(Channel channel, Duration patience) {
        begin(channel, patience, VERSION, OLD_VERSION);
    }

    private void begin(Channel channel, Duration patience, String... versions) {
        if (tls != null) {
            channel.pipeline().addFirst(NAME, new FirstByte(tls, patience, versions));
        }
    }

    /** Whether the connection is to be refused, as soon as the protocol can say so: the port is for TLS alone. */
    public static boolean isMissing(Channel channel) {
        return channel.hasAttr(MISSES_TLS);
    }

    /** Who the client's certificate says it is, as ZooKeeper has it; null if it showed none. */
    public static @Nullable String subject(Channel channel) {
        X509Certificate certificate = certificate(channel);
        return certificate == null
                ? null
                : certificate.getSubjectX500Principal().getName();
    }

    /** Whether the certificate that this peer has shown on the connection is valid for a host name or address. */
    public static boolean isCertifiedFor(Channel channel, String host) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        Certificate[] own =
                handler == null ? null : handler.engine().getSession().getLocalCertificates();
        return own != null && CertifiedHost.isIn((X509Certificate) own[0], host);
    }

    /** What the other end has shown; null for nothing. */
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

    /** Looks at the first byte of a connection, and makes room for what comes after it. */
    private final class FirstByte extends ByteToMessageDecoder {
        private final ReloadedTls inUse;
        private final Duration patience;
        private final String[] versions;

        FirstByte(ReloadedTls inUse, Duration patience, String[] versions) {
            this.inUse = inUse;
            this.patience = patience;
            this.versions = versions;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.getUnsignedByte(in.readerIndex()) == HANDSHAKE) {
                SslContext now = inUse.context();
                SslHandler handler = now.newHandler(context.alloc());
                handler.engine().setEnabledProtocols(versions);
                handler.setHandshakeTimeout(patience.toNanos(), TimeUnit.NANOSECONDS);
                handler.handshakeFuture().addListener(done -> {
                    if (!done.isSuccess()) {
                        LOG.debug(
                                "{} ended its handshake: {}", context.channel().remoteAddress(), done.cause());
                    }
                });
                context.pipeline().addAfter(context.name(), "fluxkeeper.ssl", handler);
            } else if (plainAllowed) {
                plain.add(context.channel());
            } else {
                context.channel().attr(MISSES_TLS).set(true);
            }
            context.pipeline().remove(this); // and what it has read goes on from here
        }
    }
}
