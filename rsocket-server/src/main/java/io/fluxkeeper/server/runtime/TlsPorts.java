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
import io.fluxkeeper.server.tls.SecretSource;
import io.netty.util.NetUtil;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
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
            if (settings.peerFiles().certificate() == null) {
                return PeerTls.ofSecret(loadSecret(config, settings), settings.peers() == TlsUse.BOTH);
            }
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
        boolean plainAllowed = (forProbes ? settings.admin() : settings.clients()) == TlsUse.BOTH;
        try {
            if (settings.files().certificate() == null) {
                return PortTls.ofSecret(loadSecret(config, settings), plainAllowed);
            }
            ReloadingTlsContexts files = load(config, settings, settings.files());
            if (!forProbes) {
                warn("clients", CertificateCheck.firstProblem(PortTls.CHECKS, files.material()), settings.files());
            }
            return PortTls.of(files, plainAllowed, settings.certificatesRequired() && !forProbes);
        } catch (IllegalArgumentException unusable) {
            throw new StartException("TLS: " + unusable.getMessage(), unusable);
        }
    }

    private static ReloadingTlsContexts loadSecret(ServerConfig config, TlsSettings settings) {
        Path file = Objects.requireNonNull(config.access().secret());
        return new ReloadingTlsContexts(
                new SecretSource(file, "Fluxkeeper peer " + config.id(), hosts(config, settings)), List.of());
    }

    /** The hosts at which clients may reach this peer. A wildcard address stands for all of the machine's. */
    private static List<String> hosts(ServerConfig config, TlsSettings settings) {
        List<String> hosts = new ArrayList<>(List.of("localhost", "127.0.0.1", "::1"));
        hosts.add(Objects.requireNonNull(config.ensemble().get(config.id())).host());
        Stream.ofNullable(config.zooKeeperAdvertised().address()).forEach(address -> hosts.add(address.host()));
        PortSecurity.ports(config).forEach(port -> hosts.add(port.address().host()));
        hosts.addAll(settings.names());
        if (hosts.stream()
                .map(NetUtil::createInetAddressFromIpAddressString)
                .anyMatch(address -> address != null && address.isAnyLocalAddress())) {
            NetUtil.NETWORK_INTERFACES.stream()
                    .flatMap(NetworkInterface::inetAddresses)
                    .forEach(address -> hosts.add(NetUtil.toAddressString(address)));
        }
        return hosts;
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
