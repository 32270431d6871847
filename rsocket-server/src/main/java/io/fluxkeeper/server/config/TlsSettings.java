package io.fluxkeeper.server.config;

import io.fluxkeeper.link.tls.Password;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.front.AccessSettings;
import io.fluxkeeper.server.front.PortKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A peer's TLS settings. A port whose files name no certificate gets one from the secret.
 *
 * @param clients the mode of the client ports
 * @param peers the mode of connections between peers
 * @param certificatesRequired whether a TLS client must present a certificate
 * @param peerFiles the files for connections between peers
 * @param zooKeeper the settings of the ports for ZooKeeper clients
 * @param admin the mode of the admin port
 * @param names further hosts for the certificate that the peer makes from the secret
 */
public record TlsSettings(
        TlsFiles files,
        TlsUse clients,
        TlsUse peers,
        boolean certificatesRequired,
        TlsFiles peerFiles,
        ZooKeeperTls zooKeeper,
        TlsUse admin,
        List<String> names) {
    private static final TlsFiles NO_FILES = new TlsFiles(null, null, null);

    /** Creates settings in which all ports use the same files, and all client ports the same mode. */
    public TlsSettings(TlsFiles files, TlsUse clients, TlsUse peers, boolean certificatesRequired) {
        this(
                files,
                clients,
                peers,
                certificatesRequired,
                files,
                new ZooKeeperTls(clients, null, ConfigValues.TLS_PROTOCOLS, List.of()),
                clients,
                List.of());
    }

    /** Reads the TLS settings from the configuration. Returns null if TLS is off on all ports. */
    static @Nullable TlsSettings of(ConfigText text, AccessSettings access, String clientHost) {
        boolean secret = access.secret() != null;
        boolean certificates = text.get(ConfigKey.TLS_CLIENT_CERTIFICATES);
        TlsFiles files = files(text);
        // Beside a secret, tls.certificate is for clients, unless tls.peers asks for it too.
        boolean ownForPeers = !secret
                || text.has(ConfigKey.TLS_PEER_CERTIFICATE)
                || files.certificate() != null && text.has(ConfigKey.TLS_PEERS);
        TlsFiles peerFiles = ownForPeers ? peerFiles(text, files) : NO_FILES;
        Function<PortKind, TlsUse> clientMode = port -> text.find(ConfigKey.TLS_CLIENTS)
                .orElse(defaultMode(secret || files.certificate() != null, access.isInsecure(port)));
        TlsUse clients = clientMode.apply(PortKind.CLIENTS);
        TlsUse peers = text.find(ConfigKey.TLS_PEERS)
                .orElse(defaultMode(
                        secret || peerFiles.certificate() != null && peerFiles.ca() != null,
                        access.isInsecure(PortKind.PEERS)));
        ZooKeeperTls zooKeeper = ZooKeeperTls.of(text, clientMode.apply(PortKind.ZOOKEEPER), clientHost);
        if (clients != TlsUse.OFF && (!secret || certificates)) {
            requireComplete(files, certificates);
        }
        if (peers != TlsUse.OFF && ownForPeers) {
            requireComplete(peerFiles, true);
        }
        List<String> names = text.find(ConfigKey.NAMES).orElseGet(List::of);
        return clients == TlsUse.OFF && peers == TlsUse.OFF
                ? null
                : new TlsSettings(
                        files,
                        clients,
                        peers,
                        certificates,
                        peerFiles,
                        zooKeeper,
                        clientMode.apply(PortKind.ADMIN),
                        names);
    }

    private static TlsUse defaultMode(boolean hasCertificate, boolean insecure) {
        if (!hasCertificate) {
            return TlsUse.OFF;
        }
        return insecure ? TlsUse.BOTH : TlsUse.REQUIRED;
    }

    private static TlsFiles files(ConfigText text) {
        Path certificate = text.find(ConfigKey.TLS_CERTIFICATE).orElse(null);
        Path key = text.find(ConfigKey.TLS_KEY).orElse(certificate);
        return new TlsFiles(
                certificate,
                certificate == null ? null : key,
                text.find(ConfigKey.TLS_CA).orElse(null),
                text.find(ConfigKey.TLS_KEY_PASSWORD).map(Password::parse).orElse(Password.NONE),
                text.find(ConfigKey.TLS_CA_PASSWORD).map(Password::parse).orElse(Password.NONE));
    }

    /**
     * Returns the TLS files for connections between peers. A file that is not configured for peers is taken from
     * {@code common}. A password from {@code common} applies only if its file is taken from there too.
     */
    private static TlsFiles peerFiles(ConfigText text, TlsFiles common) {
        Optional<Path> certificate = text.find(ConfigKey.TLS_PEER_CERTIFICATE);
        Optional<Path> ca = text.find(ConfigKey.TLS_PEER_CA);
        return new TlsFiles(
                certificate.orElse(common.certificate()),
                certificate.orElse(common.key()),
                ca.orElse(common.ca()),
                text.find(ConfigKey.TLS_PEER_KEY_PASSWORD)
                        .map(Password::parse)
                        .orElse(certificate.isPresent() ? Password.NONE : common.keyPassword()),
                text.find(ConfigKey.TLS_PEER_CA_PASSWORD)
                        .map(Password::parse)
                        .orElse(ca.isPresent() ? Password.NONE : common.caPassword()));
    }

    private static void requireComplete(TlsFiles files, boolean needsCa) {
        if (files.certificate() == null) {
            throw new ConfigException(
                    "tls.certificate is required when tls.clients or tls.peers is enabled without a secret, or for tls.clientCertificates; set it to a PEM file or key store");
        }
        if (needsCa && files.ca() == null) {
            throw new ConfigException(
                    "tls.ca is not set; set it to a PEM file or trust store with the trusted CA certificates");
        }
    }
}
