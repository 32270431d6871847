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
 * TLS of connections that are dialled.
 *
 * @param serverName that the other end's certificate has to have; null for the name that is dialled
 */
public record ClientTls(CurrentTls current, @Nullable String serverName) {
    /** @throws TlsFileException if a file cannot be used */
    public static ClientTls of(TlsFiles files, @Nullable String serverName) {
        return new ClientTls(new CurrentTls(files, files::forClient), serverName);
    }

    /** Before each attempt to connect: ends once files that have been replaced are read. On a thread that may block. */
    public Mono<Void> upToDate() {
        return Mono.<Void>fromRunnable(current::look).subscribeOn(Schedulers.boundedElastic());
    }

    /** Puts it before everything else of a channel that is not connected yet. @param host as the user wrote it */
    public SslHandler begin(Channel channel, InetSocketAddress host, Duration patience) {
        String name = serverName == null ? host.getHostString() : serverName;
        SslHandler handler = current.context().newHandler(channel.alloc(), name, host.getPort());
        // Netty 4.1, which an application may bring, does not verify the host name by default.
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        handler.engine().setSSLParameters(parameters);
        handler.setHandshakeTimeout(patience.toNanos(), TimeUnit.NANOSECONDS);
        channel.pipeline().addFirst("fluxkeeper.tls", handler);
        return handler;
    }
}
