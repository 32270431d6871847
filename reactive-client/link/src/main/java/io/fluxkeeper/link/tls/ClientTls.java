package io.fluxkeeper.link.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * TLS for outbound connections.
 *
 * @param serverName the name to verify in the server's certificate; null for the host being connected to
 * @param pinned whether the context trusts only the server's own certificate, so that names need no verification
 */
public record ClientTls(
        ReloadingTlsContexts current,
        Supplier<SslContext> context,
        @Nullable String serverName,
        boolean pinned) {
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
        return Mono.<Void>fromRunnable(current::reloadIfChanged).subscribeOn(Schedulers.boundedElastic());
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
