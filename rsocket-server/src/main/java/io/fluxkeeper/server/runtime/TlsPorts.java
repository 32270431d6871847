package io.fluxkeeper.server.runtime;

import io.fluxkeeper.link.tls.CertificateCheck;
import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.PeerAddress;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.tls.HostnameMatcher;
import io.fluxkeeper.server.tls.PeerTls;
import io.fluxkeeper.server.tls.PortTls;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the TLS setup of a peer's ports from its configuration. */
public final class TlsPorts {
    private static final Logger LOG = LoggerFactory.getLogger(TlsPorts.class);

    private TlsPorts() {}

    static PeerTls ofPeers(ServerConfig config, PeerMeters meters) {
        PeerTls tls = ofPeers(config);
        TlsSettings settings = config.tls();
        if (settings == null || settings.clients() == TlsUse.OFF) {
            tls.registerMeters(meters, "");
        } else if (!settings.peerFiles().equals(settings.files())) {
            tls.registerMeters(meters, "peer-");
        }
        tls.registerPlainMeters(meters);
        return tls;
    }

    /** Builds the TLS setup between peers, without meters. */
    public static PeerTls ofPeers(ServerConfig config) {
        TlsSettings settings = config.tls();
        if (settings == null || settings.peers() == TlsUse.OFF) {
            return PeerTls.OFF;
        }
        try {
            ReloadingTlsContexts files = load(config, settings, settings.peerFiles());
            warn("other peers", files.problem(), settings.peerFiles());
            return PeerTls.of(files, settings.peers() == TlsUse.BOTH);
        } catch (IllegalArgumentException unusable) {
            throw new StartException("TLS: " + unusable.getMessage(), unusable);
        }
    }

    /**
     * Builds the TLS setup of a client or admin port.
     *
     * @param forProbes whether the port also serves probes, which have no client certificate
     */
    public static PortTls ofClients(ServerConfig config, boolean forProbes) {
        TlsSettings settings = config.tls();
        if (settings == null || settings.clients() == TlsUse.OFF) {
            return PortTls.OFF;
        }
        try {
            ReloadingTlsContexts files = load(config, settings, settings.files());
            if (!forProbes) {
                warn("clients", CertificateCheck.firstProblem(PortTls.CHECKS, files.material()), settings.files());
            }
            return PortTls.of(files, settings.clients() == TlsUse.BOTH, settings.certificatesRequired() && !forProbes);
        } catch (IllegalArgumentException unusable) {
            throw new StartException("TLS: " + unusable.getMessage(), unusable);
        }
    }

    /**
     * Loads the TLS files, and sets the checks for their certificate. Ports that share files get the same checks, so
     * that they all agree on whether to accept a replacement certificate.
     */
    private static ReloadingTlsContexts load(ServerConfig config, TlsSettings settings, TlsFiles files) {
        List<CertificateCheck> checks = new ArrayList<>(PortTls.CHECKS);
        if (settings.peers() != TlsUse.OFF && files.equals(settings.peerFiles())) {
            checks.add(CertificateCheck.CLIENT_AUTH);
        }
        checks.add(CertificateCheck.TRUSTED);
        PeerAddress member = Objects.requireNonNull(config.ensemble().get(config.id()));
        String host =
                config.isAlone() && member.peerPort() == 0 ? config.clients().host() : member.host();
        checks.add(material ->
                HostnameMatcher.matches(material.chain().get(0), host) ? null : material + " does not name " + host);
        return new ReloadingTlsContexts(files, checks);
    }

    /**
     * Logs a problem with this peer's certificate, if there is one. The peer starts anyway, because it reloads a
     * corrected file without a restart.
     */
    private static void warn(String who, @Nullable String problem, TlsFiles files) {
        if (problem != null) {
            LOG.warn("{} may reject this peer: {} ({})", who, problem, files.describe());
        }
    }
}
