package io.fluxkeeper.server.tls;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.server.config.HostPort;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** Opens TLS connections to any port of a peer, regardless of the application protocol. */
public final class TlsTestClient {

    private final SSLContext context;

    /** @param own a certificate with its key; null for none */
    public TlsTestClient(Path ca, Path own) throws SSLException {
        SslContextBuilder builder =
                SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(ca.toFile());
        if (own != null) {
            builder.keyManager(own.toFile(), own.toFile());
        }
        context = ((JdkSslContext) builder.build()).context();
    }

    public SSLContext context() {
        return context;
    }

    /**
     * Whether the request gets at least one byte in response.
     *
     * @throws SSLException if the peer sends an alert instead
     */
    public boolean isAnswered(HostPort port, String version, byte[] request) throws IOException {
        try (Socket plain = new ReadToItsEnd(port);
                SSLSocket socket =
                        (SSLSocket) context.getSocketFactory().createSocket(plain, port.host(), port.port(), false)) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.setEnabledProtocols(new String[] {version});
            socket.getOutputStream().write(request);
            return socket.getInputStream().read() >= 0;
        }
    }

    /** Ignores write errors, so that the peer's alert can still be read if it disconnects while the caller writes. */
    private static final class ReadToItsEnd extends Socket {
        ReadToItsEnd(HostPort port) throws IOException {
            super(port.host(), port.port());
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    try {
                        out.write(bytes, from, length);
                    } catch (SocketException hungUp) {
                        // The next read reports the cause.
                    }
                }
            };
        }
    }
}
