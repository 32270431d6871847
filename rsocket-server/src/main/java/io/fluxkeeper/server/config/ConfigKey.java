package io.fluxkeeper.server.config;

import io.fluxkeeper.core.ByteSizes;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.front.PortKind;
import io.fluxkeeper.server.loop.StoreThread;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;

/**
 * A configuration key. A test checks that {@code rsocket-server/docs/reference/configuration.md} documents every key.
 *
 * @param name the key's path in the YAML file, separated by dots
 * @param defaultText the default value as text; empty if there is none
 * @param allowed describes the allowed values; error messages print this text after the word "use"
 */
public record ConfigKey<T>(String name, String defaultText, String allowed, Function<String, T> parser) {
    private static final List<ConfigKey<?>> ALL = new ArrayList<>();

    private static final String COUNT = "a whole number, 1 or more";
    private static final String COUNT_OR_NONE = "a positive whole number, or 0 for no limit";
    private static final String SIZE = "a size such as 512KiB, 8MiB or 1GiB";
    private static final String TIME = "a duration with a unit, such as 50ms, 10s or 2m, up to 8760h";
    private static final String ADDRESS = "HOST:PORT with a port from 0 to 65535";
    private static final String PORT_OR_OFF = "a port from 0 to 65535, or off to disable the port";
    private static final String SIZE_OR_AUTO = SIZE + ", or auto to derive it from the heap size";
    private static final String HOST = "a host name or IP address, without a port";
    private static final String TLS_FILE = "the path of a PEM, PKCS#12 or JKS file with ";
    private static final String PASSWORD = "a password, or file:PATH";
    private static final String TLS_MODES = "off (plaintext only), both (plaintext or TLS) or required (TLS only)";

    public static final ConfigKey<PeerId> ID = key("id", "", "a whole number from 1 to 255", ConfigValues::peerId);
    public static final ConfigKey<SortedMap<PeerId, PeerAddress>> ENSEMBLE = key(
            "ensemble",
            "",
            "ID=HOST:PEERPORT:CLIENTPORT for each peer, with unique ids from 1 to 255 and ports from 0 to 65535",
            ConfigValues::ensemble);
    public static final ConfigKey<HostPort> CLIENT = key("client", "", ADDRESS, ConfigValues::hostPort);
    public static final ConfigKey<HostPort> PEER = key("peer", "", ADDRESS, ConfigValues::hostPort);
    public static final ConfigKey<Path> SECRET =
            key("secret", "", "the path of a file that `fluxkeeper secret` has written", ConfigValues::path);
    public static final ConfigKey<List<String>> NAMES = key(
            "names", "", "comma-separated host names and IP addresses, without ports", ConfigValues::certifiedHosts);
    public static final ConfigKey<Set<PortKind>> INSECURE = key(
            "insecure",
            "",
            "all, or a comma-separated list of clients, zookeeper, admin and peers",
            ConfigValues::portKinds);
    public static final ConfigKey<Integer> WEBSOCKET_PORT = portOrOff("webSocketPort");
    public static final ConfigKey<Integer> ZOOKEEPER_PORT = portOrOff("zookeeper.clientPort");
    public static final ConfigKey<String> ZOOKEEPER_ADDRESS =
            key("zookeeper.clientPortAddress", "", HOST, ConfigValues::listenHost);
    public static final ConfigKey<TlsUse> ZOOKEEPER_PORT_TLS =
            key("zookeeper.clientPortTls", "", TLS_MODES, TlsUse::of);
    public static final ConfigKey<Integer> ZOOKEEPER_SECURE_PORT = portOrOff("zookeeper.secureClientPort");
    public static final ConfigKey<String> ZOOKEEPER_SECURE_ADDRESS =
            key("zookeeper.secureClientPortAddress", "", HOST, ConfigValues::listenHost);
    /**
     * The TLS versions enabled for ZooKeeper clients. The default includes TLS 1.2, because ZooKeeper clients up to
     * version 3.8 offer only that version by default.
     */
    public static final ConfigKey<List<String>> ZOOKEEPER_TLS_PROTOCOLS = key(
            "zookeeper.tlsProtocols",
            String.join(",", ConfigValues.TLS_PROTOCOLS),
            "TLSv1.3, TLSv1.2 or both",
            text -> ConfigValues.subset(text, ConfigValues.TLS_PROTOCOLS));

    public static final ConfigKey<List<String>> ZOOKEEPER_CIPHER_SUITES = key(
            "zookeeper.cipherSuites",
            "",
            "comma-separated cipher suites that Java supports, such as TLS_AES_256_GCM_SHA384",
            ConfigValues::cipherSuites);
    public static final ConfigKey<Advertised> ZOOKEEPER_ADVERTISED = key(
            "zookeeper.advertised",
            "keep",
            "HOST:PORT with a port from 1 to 65535, auto for this peer's address, off to advertise no address,"
                    + " or keep to advertise only if the ensemble already does",
            Advertised::parse);

    /** Whether the ZooKeeper port is stricter than ZooKeeper about names below unreadable znodes, the list of clients, and deleting closed znodes. */
    public static final ConfigKey<Boolean> ZOOKEEPER_STRICT_ACCESS =
            key("zookeeper.strictAccess", "true", "true or false", ConfigValues::parseBoolean);
    /**
     * The maximum size of a ZooKeeper request. It corresponds to ZooKeeper's {@code jute.maxbuffer} and has the same
     * default.
     */
    public static final ConfigKey<Integer> ZOOKEEPER_REQUEST_BYTES_MAX =
            key("zookeeper.requestBytesMax", "1048575", "a size from 1KiB to 64MiB", text ->
                    (int) size(text, 1 << 10, FifoRequest.BYTES_MAX));

    public static final ConfigKey<List<String>> ZOOKEEPER_WORDS = key(
            "zookeeper.words",
            String.join(",", ConfigValues.WORDS),
            "off to disable the four-letter commands, or a comma-separated list of: "
                    + String.join(", ", ConfigValues.WORDS),
            ConfigValues::words);

    /** Whether {@code /metrics} also has the names of ZooKeeper's Prometheus provider. */
    public static final ConfigKey<Boolean> ZOOKEEPER_METRICS =
            key("zookeeper.metrics", "false", "true or false", ConfigValues::parseBoolean);

    public static final ConfigKey<Optional<HostPort>> ADMIN = key(
            "admin",
            "off",
            ADDRESS + ", or off to disable the admin port",
            text -> text.equalsIgnoreCase("off") ? Optional.empty() : Optional.of(ConfigValues.hostPort(text)));
    public static final ConfigKey<SortedSet<String>> WEBSOCKET_ORIGINS = key(
            "webSocketOrigins",
            "",
            "comma-separated web origins, such as https://app.example,http://localhost:3000, or * to allow any origin",
            ConfigValues::origins);
    public static final ConfigKey<Set<Identity>> SUPER = key(
            "access.super",
            "",
            "a list or comma-separated string of SCHEME:ID identities, such as"
                    + " sasl:admin,digest:admin:xQJmxLMiHGwaqBvst5y6rkB6HQs=",
            ConfigValues::identities);
    public static final ConfigKey<Boolean> PLAIN =
            key("access.plain", "false", "true or false", ConfigValues::parseBoolean);
    public static final ConfigKey<Set<String>> REQUIRED = key(
            "access.required",
            "",
            "a comma-separated list of the authentication schemes user, sasl and x509",
            ConfigValues::requiredSchemes);
    public static final ConfigKey<Path> JAAS =
            key("access.jaas", "", "the path of a JAAS file that has a Server section", ConfigValues::path);
    /** Whether to strip the host from Kerberos principals. The key has the same name as in ZooKeeper. */
    public static final ConfigKey<Boolean> REMOVE_HOST =
            key("kerberos.removeHostFromPrincipal", "false", "true or false", ConfigValues::parseBoolean);

    /** Whether to strip the default realm from Kerberos principals. The key has the same name as in ZooKeeper. */
    public static final ConfigKey<Boolean> REMOVE_REALM =
            key("kerberos.removeRealmFromPrincipal", "false", "true or false", ConfigValues::parseBoolean);

    public static final ConfigKey<Path> TLS_CERTIFICATE =
            key("tls.certificate", "", TLS_FILE + "this peer's certificate chain", ConfigValues::path);

    public static final ConfigKey<Path> TLS_KEY =
            key("tls.key", "", TLS_FILE + "this peer's private key", ConfigValues::path);

    public static final ConfigKey<Path> TLS_CA =
            key("tls.ca", "", TLS_FILE + "the trusted CA certificates", ConfigValues::path);

    public static final ConfigKey<String> TLS_KEY_PASSWORD =
            key("tls.keyPassword", "", PASSWORD, ConfigValues::password);
    public static final ConfigKey<String> TLS_CA_PASSWORD = key("tls.caPassword", "", PASSWORD, ConfigValues::password);
    public static final ConfigKey<Path> TLS_PEER_CERTIFICATE =
            key("tls.peerCertificate", "", TLS_FILE + "a certificate chain and its key", ConfigValues::path);
    public static final ConfigKey<Path> TLS_PEER_CA =
            key("tls.peerCa", "", TLS_FILE + "the CA certificates of the peers", ConfigValues::path);
    public static final ConfigKey<String> TLS_PEER_KEY_PASSWORD =
            key("tls.peerKeyPassword", "", PASSWORD, ConfigValues::password);
    public static final ConfigKey<String> TLS_PEER_CA_PASSWORD =
            key("tls.peerCaPassword", "", PASSWORD, ConfigValues::password);

    public static final ConfigKey<TlsUse> TLS_CLIENTS = key("tls.clients", "", TLS_MODES, TlsUse::of);

    public static final ConfigKey<TlsUse> TLS_PEERS = key("tls.peers", "", TLS_MODES, TlsUse::of);

    public static final ConfigKey<Boolean> TLS_CLIENT_CERTIFICATES = key(
            "tls.clientCertificates",
            "optional",
            "optional (TLS clients may present a certificate) or required (they must present one)",
            ConfigKey::required);
    public static final ConfigKey<Path> DATA =
            key("data", "fluxkeeper-data", "the path of a directory", ConfigValues::path);
    public static final ConfigKey<Algorithm> CONSENSUS = key(
            "consensus",
            "zab",
            "zab or multi-paxos",
            text -> Algorithm.of(text).orElseThrow(IllegalArgumentException::new));
    public static final ConfigKey<Boolean> ACCEPT_LOSS =
            key("acceptLoss", "false", "true or false", ConfigValues::parseBoolean);
    public static final ConfigKey<SortedSet<PeerId>> FOUND =
            key("found", "", "comma-separated peer ids, without duplicates", ConfigValues::peerIds);
    /**
     * The log format. It applies to the standalone server only; an application that embeds a peer configures logging
     * itself.
     */
    public static final ConfigKey<String> LOG_FORMAT = key("log.format", "text", "text or json", text -> {
        String format = text.toLowerCase(Locale.ROOT);
        if (!format.equals("text") && !format.equals("json")) {
            throw new IllegalArgumentException();
        }
        return format;
    });

    public static final ConfigKey<Duration> SLOW_AFTER = key("log.slowAfter", "1s", TIME, ConfigValues::duration);

    public static final ConfigKey<AuditTarget> AUDIT = key(
            "audit",
            "off",
            "off (no audit log), on (audit.log in the data directory), or a file"
                    + " path that includes a directory and contains no %",
            AuditTarget::of);

    public static final ConfigKey<Boolean> READ_ONLY_MODE =
            key("readOnlyMode", "false", "true or false", ConfigValues::parseBoolean);
    public static final ConfigKey<Duration> SHUTDOWN_TIMEOUT =
            key("shutdownTimeout", "10s", TIME, ConfigValues::duration);

    public static final ConfigKey<Duration> TICK_TIME =
            key("timing.tickTime", "50ms", "a duration from 10ms to 10s", ConfigValues::duration);
    public static final ConfigKey<Integer> PING_TICKS = count("timing.pingTicks", "4");
    public static final ConfigKey<Integer> SYNC_TICKS = count("timing.syncTicks", "30");
    public static final ConfigKey<Integer> INIT_TICKS = count("timing.initTicks", "60");
    public static final ConfigKey<Integer> DISK_STALL_TICKS = count("timing.diskStallTicks", "60");

    public static final ConfigKey<Integer> LIVE_INPUTS_MAX = count("mailbox.liveInputsMax", "10000");
    public static final ConfigKey<Integer> CLIENT_INPUTS_MAX = count("mailbox.clientInputsMax", "10000");
    public static final ConfigKey<Integer> DRAIN_INPUTS_MAX = count("mailbox.drainInputsMax", "4096");
    public static final ConfigKey<Integer> LANE_QUOTA = count("mailbox.laneQuota", "256");

    public static final ConfigKey<ReplicaThreading> REPLICA_THREAD = key(
            "replica.thread",
            "auto",
            "own (a dedicated thread), shared (a network thread) or auto (chosen by the number of CPUs)",
            ReplicaThreading::of);
    public static final ConfigKey<Integer> PENDING_WRITES_MAX = count("replica.pendingWritesMax", "20000");
    public static final ConfigKey<Integer> WAITING_READS_MAX = count("replica.waitingReadsMax", "10000");
    public static final ConfigKey<Duration> READ_WAIT = key("replica.readWait", "5s", TIME, ConfigValues::duration);
    public static final ConfigKey<Integer> SUBSCRIPTIONS_MAX = count("replica.subscriptionsMax", "250000");
    public static final ConfigKey<Long> CHANGE_LOG_MEMORY =
            key("replica.changeLogMemory", "8MiB", SIZE, ByteSizes::parse);
    public static final ConfigKey<Long> VALUE_CACHE =
            key("replica.valueCache", "auto", SIZE_OR_AUTO, ConfigKey::valueCache);
    public static final ConfigKey<Integer> SLICE_MAX = count("replica.sliceMax", "1000");
    public static final ConfigKey<Duration> BOOKMARK_INTERVAL =
            key("replica.bookmarkInterval", "1s", TIME, ConfigValues::duration);
    public static final ConfigKey<Duration> SUBSCRIBER_STALL_TIME =
            key("replica.subscriberStallTime", "10m", TIME, ConfigValues::duration);
    public static final ConfigKey<Long> REPLY_BYTES_MAX =
            key("replica.replyBytesMax", "1MiB", "a size from 64KiB to 2MiB", ConfigKey::replyBytes);

    public static final ConfigKey<Long> TREE_BYTES_MAX =
            key("replica.treeBytesMax", "auto", SIZE_OR_AUTO, ConfigKey::treeBytes);

    public static final ConfigKey<Integer> REQUEST_BYTES_MAX =
            key("limits.requestBytesMax", "1536KiB", "a size from 1KiB to 11MiB", ConfigKey::requestBytes);

    public static final ConfigKey<Integer> CONNECTIONS_MAX =
            key("limits.connectionsMax", "10000", COUNT_OR_NONE, text -> ConfigValues.count(text, 0));

    public static final ConfigKey<Integer> CONNECTIONS_PER_ADDRESS_MAX =
            key("limits.connectionsPerAddressMax", "1000", COUNT_OR_NONE, text -> ConfigValues.count(text, 0));

    public static final ConfigKey<Long> WATCH_BYTES_MAX =
            key("limits.watchBytesMax", "auto", SIZE_OR_AUTO, ConfigKey::watchBytes);

    /** The journal's directory. Defaults to the data directory. */
    public static final ConfigKey<Path> JOURNAL_DIRECTORY =
            key("journal.directory", "", "the path of a directory", ConfigValues::path);

    public static final ConfigKey<Duration> IDLE_AFTER =
            key("journal.idleAfter", "100ms", TIME, ConfigValues::duration);
    public static final ConfigKey<Duration> SPACE_CHECK_INTERVAL =
            key("journal.spaceCheckInterval", "1s", TIME, ConfigValues::duration);
    public static final ConfigKey<Long> FREE_BYTES_MIN = key("journal.freeBytesMin", "256MiB", SIZE, ByteSizes::parse);

    public static final ConfigKey<Long> COMMIT_BYTES =
            key("store.commitBytes", "auto", SIZE_OR_AUTO, ConfigKey::commitBytes);
    public static final ConfigKey<Duration> COMMIT_INTERVAL =
            key("store.commitInterval", "10s", TIME, ConfigValues::duration);
    /**
     * The maximum number of changes queued for the store. It must be at least 10,000, because the replica submits
     * several thousand changes at once and a smaller queue would fill up immediately.
     */
    public static final ConfigKey<Integer> CHANGES_MAX = key(
            "store.changesMax", "200000", "a whole number, 10000 or more", text -> ConfigValues.count(text, 10_000));

    public static final ConfigKey<Duration> SCRUB_INTERVAL = key("scrub.interval", "10m", TIME, ConfigValues::duration);
    public static final ConfigKey<Long> SCRUB_BYTES_PER_SECOND =
            key("scrub.bytesPerSecond", "8MiB", "a size of at least 1KiB, such as 512KiB or 8MiB", ConfigValues::rate);

    public static final ConfigKey<Integer> HISTORY_ENTRIES_KEPT =
            key("history.entriesKept", "100000", "a whole number, 0 or more", text -> ConfigValues.count(text, 0));

    /** Every key, in the order of the documentation. */
    public static List<ConfigKey<?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    /**
     * Parses a value of this key.
     *
     * @throws ConfigException if the value is invalid; the message names the key and the allowed values
     */
    T parse(String text) {
        try {
            return parser.apply(text.strip());
        } catch (IllegalArgumentException refused) {
            throw ConfigException.notAllowed(name, text, allowed);
        }
    }

    private static <T> ConfigKey<T> key(String name, String defaultText, String allowed, Function<String, T> parser) {
        ConfigKey<T> key = new ConfigKey<>(name, defaultText, allowed, parser);
        ALL.add(key);
        return key;
    }

    private static ConfigKey<Integer> count(String name, String defaultText) {
        return key(name, defaultText, COUNT, text -> ConfigValues.count(text, 1));
    }

    private static ConfigKey<Integer> portOrOff(String name) {
        return key(name, "off", PORT_OR_OFF, text -> text.equalsIgnoreCase("off") ? -1 : port(text));
    }

    private static boolean required(String text) {
        boolean required = text.equalsIgnoreCase("required");
        if (!required && !text.equalsIgnoreCase("optional")) {
            throw new IllegalArgumentException();
        }
        return required;
    }

    private static int port(String text) {
        return new HostPort("any", ConfigValues.count(text, 0)).port();
    }

    /** Parses the request size limit. The upper bound ensures that the data of one request fits in one stream item. */
    private static int requestBytes(String text) {
        return (int) size(text, 1 << 10, ApiCodec.DATA_BYTES_MAX);
    }

    /**
     * Parses the reply size limit. The upper bound keeps a base64-encoded reply below 4 MiB, the largest message that
     * released clients accept.
     */
    private static long replyBytes(String text) {
        return size(text, 64 << 10, 2 << 20);
    }

    private static long watchBytes(String text) {
        return text.equalsIgnoreCase("auto") ? 0 : size(text, 1 << 10, Long.MAX_VALUE);
    }

    private static long treeBytes(String text) {
        return text.equalsIgnoreCase("auto") ? ReplicaConfig.Bounds.DEFAULT.treeBytesMax() : ByteSizes.parse(text);
    }

    private static long valueCache(String text) {
        return text.equalsIgnoreCase("auto") ? ReplicaConfig.Bounds.DEFAULT.valueCacheBytes() : ByteSizes.parse(text);
    }

    private static long commitBytes(String text) {
        return text.equalsIgnoreCase("auto") ? StoreThread.Settings.DEFAULT.commitBytes() : ByteSizes.parse(text);
    }

    private static long size(String text, long min, long max) {
        long bytes = ByteSizes.parse(text);
        if (bytes < min || bytes > max) {
            throw new IllegalArgumentException();
        }
        return bytes;
    }
}
