package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.front.PortKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the ZooKeeper server that a peer replaces.
 *
 * @param servers the ids of all servers; empty for a standalone server
 * @param otherPorts the ports that the server may hold besides its client ports
 * @param converted the ports and access rules, as a peer's keys
 * @param settings the ensemble settings that keep ZooKeeper's behaviour
 * @param warnings the differences that clients may notice
 * @param refusals the rules that a peer cannot enforce
 */
public record ZooKeeperSetup(
        Path dataDir,
        Path logDir,
        Set<PeerId> servers,
        boolean observer,
        Set<Integer> otherPorts,
        ConfigText converted,
        Map<String, Long> settings,
        List<String> warnings,
        List<String> refusals) {

    /** Reads a zoo.cfg and, if they can be understood, the start scripts beside it. */
    public static ZooKeeperSetup read(Path file, PeerId id) throws IOException {
        List<String> warnings = new ArrayList<>();
        try {
            return of(new SourceSettings(file, Map.of(), ServerOptions.scriptsOf(file)), id, warnings);
        } catch (IOException | IllegalArgumentException unclear) {
            warnings.add(
                    "ZooKeeper's start scripts cannot be evaluated; compare its -D options with the peer's configuration");
        }
        try {
            return of(new SourceSettings(file, Map.of(), List.of()), id, warnings);
        } catch (IllegalArgumentException invalid) {
            throw new IOException(file + ": " + invalid.getMessage(), invalid);
        }
    }

    private static ZooKeeperSetup of(SourceSettings source, PeerId id, List<String> warnings) throws IOException {
        Path data = Path.of(source.text("dataDir", ""));
        Path logs = Path.of(source.text("dataLogDir", data.toString()));
        if (!data.isAbsolute() || !logs.isAbsolute()) {
            throw new IllegalArgumentException("dataDir and dataLogDir must be absolute paths");
        }
        ConvertedConfig target = new ConvertedConfig();
        EnsembleConversion ensemble = new EnsembleConversion(source, target, id.value());
        new PortConversion(source, target).convert(ensemble.clientAddress());
        new TlsConversion(source, target).convertClients();
        new AccessConversion(source, target).convert();
        new ExposureConversion(target).declareOpenPort();
        Map<String, Long> settings = settings(source, warnings);
        if (source.flag("localSessionsEnabled")) {
            warnings.add("local sessions are in no log, and will expire; they own no ephemeral znodes");
        }
        if (ensemble.isObserver()) {
            warnings.add("this observer will vote until you change that with `fluxkeeper ensemble`");
        }

        return new ZooKeeperSetup(
                data,
                logs,
                ensemble.ids(),
                ensemble.isObserver(),
                otherPorts(source, id),
                target.literals,
                settings,
                warnings,
                target.refusals());
    }

    private static Set<Integer> otherPorts(SourceSettings source, PeerId id) {
        Set<Integer> ports = new HashSet<>();
        Pattern.compile(":(\\d{1,5})")
                .matcher(source.text("server." + id.value(), ""))
                .results()
                .forEach(port -> ports.add(Integer.valueOf(port.group(1))));
        if (!source.text("admin.enableServer", "true").equals("false")) {
            ports.add(source.number("admin.serverPort", PortConversion.ADMIN_PORT));
        }
        if (source.text("metricsProvider.className") != null) {
            ports.add(source.number("metricsProvider.httpPort", PortConversion.METRICS_PORT));
            ports.add(source.number("metricsProvider.httpsPort", 0));
        }
        return ports;
    }

    private static Map<String, Long> settings(SourceSettings source, List<String> warnings) {
        return Map.ofEntries(
                withinRange("sessionTimeoutMillisMin", ZooCfg.timeoutMin(source), warnings),
                withinRange("sessionTimeoutMillisMax", ZooCfg.timeoutMax(source), warnings),
                Map.entry(
                        SettingDefinition.ENFORCE_ACLS,
                        source.text("skipACL", "no").equals("yes") ? 0L : 1L));
    }

    private static Map.Entry<String, Long> withinRange(String name, long value, List<String> warnings) {
        SettingDefinition setting = Objects.requireNonNull(SettingDefinition.named(name));
        long nearest = Math.max(setting.min(), Math.min(setting.max(), value));
        if (nearest != value) {
            warnings.add(name + " will be " + nearest + " for new sessions, because " + value + " is out of range");
        }
        return Map.entry(name, nearest);
    }

    /** Whether this member of an ensemble has no {@code myid}, without which it cannot start. */
    public boolean hasLostId() {
        return !servers.isEmpty() && Files.notExists(dataDir.resolve("myid"));
    }

    public @Nullable HostPort plainAddress() {
        return address(ConfigKey.ZOOKEEPER_ADDRESS, ConfigKey.ZOOKEEPER_PORT);
    }

    private @Nullable HostPort secureAddress() {
        return address(ConfigKey.ZOOKEEPER_SECURE_ADDRESS, ConfigKey.ZOOKEEPER_SECURE_PORT);
    }

    public List<HostPort> clientAddresses() {
        return Stream.of(plainAddress(), secureAddress())
                .filter(Objects::nonNull)
                .toList();
    }

    private @Nullable HostPort address(ConfigKey<String> host, ConfigKey<Integer> port) {
        return converted
                .find(host)
                .map(name -> new HostPort(name, converted.get(port)))
                .orElse(null);
    }

    /** @throws IOException unless the peer has this server's id and addresses, and admits the same clients */
    public void requireReplaceableBy(ServerConfig peer) throws IOException {
        if (!refusals.isEmpty()) {
            throw new IOException(String.join(". ", refusals));
        }
        require(
                servers.isEmpty()
                        ? peer.isAlone()
                        : servers.equals(peer.ensemble().keySet()),
                "the ensemble must have one peer for each ZooKeeper server, with the same id");
        Path myid = dataDir.resolve("myid");
        require(
                servers.isEmpty()
                        || Files.readString(myid)
                                .strip()
                                .matches("0*" + peer.id().value()),
                "id must be the number in " + myid);
        TlsSettings tls = peer.tls();
        require(!clientAddresses().isEmpty(), "ZooKeeper must have a fixed client port");
        requireSame("zookeeper.clientPort", plainAddress(), peer.zooKeeper());
        requireSame(
                "zookeeper.secureClientPort",
                secureAddress(),
                tls == null ? null : tls.zooKeeper().securePort());
        require(
                !converted.has(ConfigKey.INSECURE)
                        || peer.access().secret() == null
                        || peer.access().isInsecure(PortKind.ZOOKEEPER),
                "insecure must include zookeeper, or the secret would shut out ZooKeeper's clients");
        require(
                plainAddress() == null || tls == null || tls.zooKeeper().clientPort() != TlsUse.REQUIRED,
                "zookeeper.clientPortTls must be off or both, because ZooKeeper accepts plaintext");
        require(
                !converted.has(ConfigKey.TLS_CERTIFICATE)
                        || (tls != null && tls.files().certificate() != null),
                "tls.certificate must be set, because ZooKeeper's clients trust its certificate");
        Set<String> schemes = converted.find(ConfigKey.REQUIRED).orElse(Set.of());
        require(
                schemes.isEmpty() || !peer.access().required().isEmpty(),
                "access.required must be set, because ZooKeeper requires " + schemes);
        require(
                !converted.has(ConfigKey.JAAS) || peer.sasl() != null,
                "access.jaas must be set, because ZooKeeper uses SASL");
        require(
                !converted.get(ConfigKey.TLS_CLIENT_CERTIFICATES)
                        || tls == null
                        || tls.certificatesRequired()
                        || secureAddress() == null,
                ConfigKey.TLS_CLIENT_CERTIFICATES.name() + " must be required, as in ZooKeeper");
    }

    private static void requireSame(String key, @Nullable HostPort theirs, @Nullable HostPort ours) throws IOException {
        require(
                Objects.equals(theirs, ours),
                key + " and its address must be as in ZooKeeper: " + Objects.toString(theirs, "off") + ", not "
                        + Objects.toString(ours, "off"));
    }

    private static void require(boolean condition, String rule) throws IOException {
        if (!condition) {
            throw new IOException(
                    rule + "; `fluxkeeper server import-zookeeper zoo.cfg` prints a matching configuration");
        }
    }
}
