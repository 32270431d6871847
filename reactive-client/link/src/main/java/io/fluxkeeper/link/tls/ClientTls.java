package io.fluxkeeper.link.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * TLS for outbound connections.
 *
 * @param reload reads the files again; may block
 * @param serverName the name to verify in the server's certificate; null for the host being connected to
 * @param pinned whether the context trusts only the intended servers, so that names need no verification
 */
public record ClientTls(
        Runnable reload,
        Supplier<SslContext> context,
        @Nullable String serverName,
        boolean pinned) {
    public ClientTls(
            ReloadingTlsContexts files, Supplier<SslContext> context, @Nullable String serverName, boolean pinned) {
        this(files::reloadIfChanged, context, serverName, pinned);
    }

    /** @throws TlsFileException if a file cannot be used */
    public static ClientTls of(TlsFiles files, @Nullable String serverName) {
        ReloadingTlsContexts current = new ReloadingTlsContexts(
                files,
                List.of(CertificateCheck.CURRENT, CertificateCheck.ISSUERS_CURRENT, CertificateCheck.CLIENT_AUTH));
        return new ClientTls(current, current.register(TlsMaterial::forClient), serverName, false);
    }

    /**
     * Reloads the TLS files if they have changed, on a scheduler for blocking work. Run before each connection attempt.
     */
    public Mono<Void> reloadIfChanged() {
        return Mono.<Void>fromRunnable(reload).subscribeOn(Schedulers.boundedElastic());
    }

    /** Returns the chain that the other end has presented in a completed handshake; empty for a plaintext channel. */
    public static List<X509Certificate> remoteChain(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        try {
            return handler == null
                    ? List.of()
                    : Stream.of(handler.engine().getSession().getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (SSLPeerUnverifiedException closed) {
            return List.of();
        }
    }

    /**
     * Adds the TLS handler at the front of a channel that is not connected yet.
     *
     * @param host the unresolved host, as configured
     */
    public SslHandler install(Channel channel, InetSocketAddress host, Duration handshakeTimeout) {
        String name = serverName == null ? host.getHostString() : serverName;
        SslHandler handler = context.get().newHandler(channel.alloc(), name, host.getPort());
        // Enable host name verification explicitly. The application may have Netty 4.1 on its class path, and that
        // version does not verify host names by default.
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(pinned ? "" : "HTTPS");
        handler.engine().setSSLParameters(parameters);
        handler.setHandshakeTimeout(handshakeTimeout.toNanos(), TimeUnit.NANOSECONDS);
        channel.pipeline().addFirst("fluxkeeper.tls", handler);
        return handler;
    }
}
