package io.fluxkeeper.link.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * TLS for outbound connections.
 *
 * @param serverName the name to verify in the server's certificate; null for the host being connected to
 */
public record ClientTls(
        ReloadingTlsContext current, @Nullable String serverName) {
    /** @throws TlsFileException if a file cannot be used */
    public static ClientTls of(TlsFiles files, @Nullable String serverName) {
        return new ClientTls(new ReloadingTlsContext(files, files::forClient), serverName);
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
        SslHandler handler = current.context().newHandler(channel.alloc(), name, host.getPort());
        // Enable host name verification explicitly. The application may have Netty 4.1 on its class path, and that
        // version does not verify host names by default.
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        handler.engine().setSSLParameters(parameters);
        handler.setHandshakeTimeout(handshakeTimeout.toNanos(), TimeUnit.NANOSECONDS);
        channel.pipeline().addFirst("fluxkeeper.tls", handler);
        return handler;
    }
}
