package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ClientTls;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.loop.PeerMeters;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import java.security.cert.X509Certificate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * TLS between peers. Both ends show a certificate, and each has to be for the host where the ensemble's configuration has that
 * peer. Thread-safe.
 */
public final class PeerTls implements AutoCloseable {
    /** None at all. */
    public static final PeerTls OFF = new PeerTls(PortTls.OFF, null, true);

    private final PortTls port;
    private final @Nullable ClientTls dialled;
    private final boolean plainAllowed;

    private PeerTls(PortTls port, @Nullable ClientTls dialled, boolean plainAllowed) {
        this.port = port;
        this.dialled = dialled;
        this.plainAllowed = plainAllowed;
    }

    /**
     * @param files with the authorities that all peers' certificates come from
     * @param plainAllowed whether links may also do without, while an ensemble changes over
     * @throws IllegalArgumentException naming a file that cannot be used
     */
    public static PeerTls of(TlsFiles files, boolean plainAllowed) {
        PortTls port = PortTls.of(files, () -> files.forServer(ClientAuth.REQUIRE, PortTls.VERSION), plainAllowed);
        return new PeerTls(port, ClientTls.of(files, null), plainAllowed);
    }

    /** Tells when the certificates in use expire. */
    public void tell(PeerMeters meters) {
        port.tell(meters);
    }

    /** Tells how many links other peers open without TLS. */
    public void tellPlain(PeerMeters meters) {
        port.tellPlain(meters, "peers");
    }

    /** Before anything is read of a connection that another peer has opened. */
    public void begin(Channel channel, Duration patience) {
        port.begin(channel, patience);
    }

    /** Whether a connection lacks the TLS that this port requires. */
    public boolean isMissing(Channel channel) {
        return PortTls.isMissing(channel);
    }

    /** Why a connection is not that of the peer at a host; null if it is. @param host as the configuration has it */
    public @Nullable String whyNot(Channel channel, @Nullable String host) {
        if (PortTls.isMissing(channel)) {
            return "peers of this ensemble speak TLS: set tls.peers there too";
        }
        X509Certificate certificate = PortTls.certificate(channel);
        return certificate == null || host != null && CertifiedHost.isIn(certificate, host)
                ? null
                : "the certificate of " + certificate.getSubjectX500Principal().getName() + " is not for " + host
                        + ", where this peer's ensemble has the caller";
    }

    /**
     * For the next attempt to dial a peer; null for one without TLS.
     *
     * @param attempt counted from 0. While plain links are allowed, every other attempt is one: a peer of an earlier version
     *     does not answer to TLS
     */
    public @Nullable ClientTls forAttempt(long attempt) {
        return plainAllowed && attempt % 2 == 1 ? null : dialled;
    }

    @Override
    public void close() {
        port.close();
    }
}
