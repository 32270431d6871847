package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.CertificateCheck;
import io.fluxkeeper.link.tls.ClientTls;
import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.fluxkeeper.server.loop.PeerMeters;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS between peers. With own certificates, each must be valid for its peer's host in the ensemble's
 * configuration. With a secret, hosts do not matter, because its holders can certify any host. Thread-safe.
 */
public final class PeerTls implements AutoCloseable {
    /** No TLS. */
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
     * Creates the TLS setup for peer links. The certificate files are checked for changes every few seconds.
     *
     * @param files must include the CAs of all peers' certificates
     * @param plainAllowed whether links without TLS are allowed too, while an ensemble migrates to TLS
     * @throws IllegalArgumentException naming a file that cannot be used
     */
    public static PeerTls of(ReloadingTlsContexts files, boolean plainAllowed) {
        ClientTls dialled = new ClientTls(files, files.register(TlsMaterial::forClient), null, false);
        ReloadedTls accepted =
                new ReloadedTls(files, material -> material.forServer(ClientAuth.REQUIRE, PortTls.VERSION));
        return new PeerTls(new PortTls(accepted, plainAllowed), dialled, plainAllowed);
    }

    /** Like {@link #of}, for a certificate from a {@link SecretSource}. */
    public static PeerTls ofSecret(ReloadingTlsContexts secret, boolean plainAllowed) {
        RetiredLinks links = new RetiredLinks();
        ClientTls dialled =
                new ClientTls(secret, secret.register(material -> links.tracking(material.forClient())), null, true);
        ReloadedTls accepted = new ReloadedTls(
                secret,
                material -> links.tracking(material.forServer(ClientAuth.REQUIRE, PortTls.VERSION)),
                SecretSource.CHECK_INTERVAL,
                () -> links.closeNext(secret.material()));
        return new PeerTls(new PortTls(accepted, plainAllowed), dialled, plainAllowed);
    }

    /**
     * Registers the gauges for the expiry of the certificates in use.
     *
     * @param prefix distinguishes the tag values from those of the client ports
     */
    public void registerMeters(PeerMeters meters, String prefix) {
        port.registerMeters(meters, prefix);
    }

    /**
     * Returns why other peers would reject this peer's certificate, or null if no problem is known. The TLS alert from
     * a rejecting peer does not give the reason.
     */
    public @Nullable String localCertificateProblem() {
        return port.certificateProblem();
    }

    /** Registers the meters for links that other peers open without TLS. */
    public void registerPlainMeters(PeerMeters meters) {
        port.registerPlainMeters(meters, "peers");
    }

    /** Prepares a connection that another peer has opened. Call before anything is read. */
    public void begin(Channel channel, Duration handshakeTimeout) {
        port.begin(channel, handshakeTimeout);
    }

    /** Returns why the caller cannot be any peer, and so must learn nothing else; null if it may be one. */
    public @Nullable String verifyCaller(Channel channel) {
        if (PortTls.isMissing(channel)) {
            return "this ensemble requires TLS between peers: give the connecting peer the ensemble's secret, or its certificate";
        }
        // The handshake has checked only clientAuth, which a client's certificate allows too.
        X509Certificate certificate = PortTls.certificate(channel);
        return certificate == null
                ? null
                : CertificateCheck.SERVER_AUTH.problem(new TlsMaterial(null, List.of(certificate), List.of()));
    }

    /**
     * Checks that the connection's certificate is valid for the calling peer's host. Call after {@link #verifyCaller}.
     *
     * @param host the calling peer's host in the configuration
     * @return the reason for rejecting the connection, or null if it is acceptable
     */
    public @Nullable String verifyHost(Channel channel, @Nullable String host) {
        X509Certificate certificate = PortTls.certificate(channel);
        boolean anyHost = dialled != null && dialled.pinned();
        return certificate == null || anyHost || host != null && HostnameMatcher.matches(certificate, host)
                ? null
                : "the certificate of " + certificate.getSubjectX500Principal().getName() + " does not match " + host
                        + ", the host configured for the connecting peer";
    }

    /**
     * Returns the TLS settings for an attempt to dial a peer, or null to dial without TLS.
     *
     * @param attempt the number of the attempt, counted from 0. While links without TLS are allowed, attempts alternate
     *     between TLS and plain TCP, because the other peer may not have TLS yet
     */
    public @Nullable ClientTls forAttempt(long attempt) {
        return plainAllowed && attempt % 2 == 1 ? null : dialled;
    }

    @Override
    public void close() {
        port.close();
    }
}
