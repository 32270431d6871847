package io.fluxkeeper.server.runtime;

import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.tls.PeerTls;
import io.fluxkeeper.server.tls.PortTls;

/** Builds the TLS setup of a peer's ports from its configuration. */
final class TlsPorts {
    private TlsPorts() {}

    static PeerTls ofPeers(ServerConfig config, PeerMeters meters) {
        TlsSettings settings = config.tls();
        if (settings == null || settings.peers() == TlsUse.OFF) {
            return PeerTls.OFF;
        }
        try {
            PeerTls tls = PeerTls.of(settings.files(), settings.peers() == TlsUse.BOTH);
            if (settings.clients() == TlsUse.OFF) { // otherwise the client port registers the same gauges
                tls.registerMeters(meters);
            }
            tls.registerPlainMeters(meters);
            return tls;
        } catch (IllegalArgumentException unusable) {
            throw new StartException("TLS: " + unusable.getMessage(), unusable);
        }
    }

    /**
     * Builds the TLS setup of a client or admin port.
     *
     * @param forProbes whether the port also serves probes, which have no client certificate
     */
    static PortTls ofClients(ServerConfig config, boolean forProbes) {
        TlsSettings settings = config.tls();
        try {
            return settings == null || settings.clients() == TlsUse.OFF
                    ? PortTls.OFF
                    : PortTls.of(
                            settings.files(),
                            settings.clients() == TlsUse.BOTH,
                            settings.certificatesRequired() && !forProbes);
        } catch (IllegalArgumentException unusable) {
            throw new StartException("TLS: " + unusable.getMessage(), unusable);
        }
    }
}
