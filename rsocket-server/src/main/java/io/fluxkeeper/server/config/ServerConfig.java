package io.fluxkeeper.server.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.server.audit.AuditSettings;
import io.fluxkeeper.server.front.AccessSettings;
import io.fluxkeeper.server.loop.JournalThread;
import io.fluxkeeper.server.loop.MailboxBounds;
import io.fluxkeeper.server.loop.ScrubSchedule;
import io.fluxkeeper.server.loop.StoreThread;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The validated configuration of one peer.
 *
 * @param id this peer's id
 * @param ensemble all peers, including this one
 * @param peers the bind address for other peers
 * @param clients the bind address for clients
 * @param webSocket the bind address for WebSocket clients; null if disabled
 * @param zooKeeper the bind address for ZooKeeper clients; null if disabled
 * @param zooKeeperAdvertised the address advertised to ZooKeeper clients
 * @param zooKeeperRequestBytesMax the maximum size of a ZooKeeper request
 * @param zooKeeperWords the enabled four-letter words
 * @param data the data directory, which must not be shared with another process
 * @param journalDirectory the journal's directory; null to use the data directory
 * @param consensus the consensus algorithm; must be the same on all peers, and cannot be changed later
 * @param acceptLoss whether the peer may continue although its journal has lost acknowledged writes
 * @param found the peers that bootstrap the ensemble, at least a quorum; ignored after bootstrap
 * @param shutdownTimeout how long a stopping peer may take to transfer leadership
 * @param requestBytesMax the maximum size of a client request
 * @param connectionsMax the maximum number of client connections; 0 for no limit
 * @param connectionsPerAddressMax the maximum number of client connections per IP address; 0 for no limit
 * @param watchBytesMax the heap budget for watches; 0 for the default share of the heap
 * @param historyEntriesKept how many checkpointed entries stay in memory for followers that reconnect
 * @param webSocketOrigins the origins allowed to connect by WebSocket; {@code *} for all
 * @param access the authentication and operator settings
 * @param admin the bind address for probes, monitoring and operators; null if disabled
 * @param sasl SASL authentication for ZooKeeper clients; null if disabled
 * @param tls null if TLS is disabled
 * @param audit the audit log settings
 * @param zooKeeperMetrics whether the admin port also serves metrics under ZooKeeper's names
 */
public record ServerConfig(
        PeerId id,
        SortedMap<PeerId, PeerAddress> ensemble,
        HostPort peers,
        HostPort clients,
        @Nullable HostPort webSocket,
        @Nullable HostPort zooKeeper,
        Advertised zooKeeperAdvertised,
        int zooKeeperRequestBytesMax,
        List<String> zooKeeperWords,
        Path data,
        @Nullable Path journalDirectory,
        Algorithm consensus,
        boolean acceptLoss,
        SortedSet<PeerId> found,
        Duration shutdownTimeout,
        EnsembleTiming timing,
        MailboxBounds mailbox,
        ReplicaThreading replicaThread,
        ReplicaConfig.Bounds replica,
        int requestBytesMax,
        int connectionsMax,
        int connectionsPerAddressMax,
        long watchBytesMax,
        JournalThread.Settings journal,
        StoreThread.Settings store,
        int historyEntriesKept,
        SortedSet<String> webSocketOrigins,
        AccessSettings access,
        @Nullable HostPort admin,
        @Nullable SaslSettings sasl,
        @Nullable TlsSettings tls,
        AuditSettings audit,
        boolean zooKeeperMetrics) {
    /** The client address of a peer that has no ensemble configured. */
    public static final HostPort DEFAULT_CLIENTS = new HostPort("127.0.0.1", 7400);

    public ServerConfig {
        ensemble = Collections.unmodifiableSortedMap(new TreeMap<>(ensemble));
        zooKeeperWords = List.copyOf(zooKeeperWords);
        found = Collections.unmodifiableSortedSet(new TreeSet<>(found));
        webSocketOrigins = Collections.unmodifiableSortedSet(new TreeSet<>(webSocketOrigins));
        if (!ensemble.containsKey(id)) {
            throw new ConfigException(
                    "id: \"" + id + "\" is not allowed; use one of the ensemble's peer ids, " + ensemble.keySet());
        }
        requireBootstrapQuorum(id, ensemble, found);
        requireDistinctAddresses(ensemble);
    }

    /** Creates a configuration without ZooKeeper's names for metrics. */
    public ServerConfig(
            PeerId id,
            SortedMap<PeerId, PeerAddress> ensemble,
            HostPort peers,
            HostPort clients,
            @Nullable HostPort webSocket,
            @Nullable HostPort zooKeeper,
            Advertised zooKeeperAdvertised,
            int zooKeeperRequestBytesMax,
            List<String> zooKeeperWords,
            Path data,
            @Nullable Path journalDirectory,
            Algorithm consensus,
            boolean acceptLoss,
            SortedSet<PeerId> found,
            Duration shutdownTimeout,
            EnsembleTiming timing,
            MailboxBounds mailbox,
            ReplicaThreading replicaThread,
            ReplicaConfig.Bounds replica,
            int requestBytesMax,
            int connectionsMax,
            int connectionsPerAddressMax,
            long watchBytesMax,
            JournalThread.Settings journal,
            StoreThread.Settings store,
            int historyEntriesKept,
            SortedSet<String> webSocketOrigins,
            AccessSettings access,
            @Nullable HostPort admin,
            @Nullable SaslSettings sasl,
            @Nullable TlsSettings tls,
            AuditSettings audit) {
        this(
                id,
                ensemble,
                peers,
                clients,
                webSocket,
                zooKeeper,
                zooKeeperAdvertised,
                zooKeeperRequestBytesMax,
                zooKeeperWords,
                data,
                journalDirectory,
                consensus,
                acceptLoss,
                found,
                shutdownTimeout,
                timing,
                mailbox,
                replicaThread,
                replica,
                requestBytesMax,
                connectionsMax,
                connectionsPerAddressMax,
                watchBytesMax,
                journal,
                store,
                historyEntriesKept,
                webSocketOrigins,
                access,
                admin,
                sasl,
                tls,
                audit,
                false);
    }

    /** Creates a configuration without a ZooKeeper port and without allowed WebSocket origins. */
    public ServerConfig(
            PeerId id,
            SortedMap<PeerId, PeerAddress> ensemble,
            HostPort clients,
            @Nullable HostPort webSocket,
            Path data,
            Algorithm consensus,
            boolean acceptLoss,
            SortedSet<PeerId> found,
            Duration shutdownTimeout,
            EnsembleTiming timing,
            MailboxBounds mailbox,
            ReplicaThreading replicaThread,
            ReplicaConfig.Bounds replica,
            int requestBytesMax,
            JournalThread.Settings journal,
            StoreThread.Settings store,
            int historyEntriesKept) {
        this(
                id,
                ensemble,
                addressOf(id, ensemble).forPeers(),
                clients,
                webSocket,
                null,
                Advertised.KEEP,
                ConfigKey.ZOOKEEPER_REQUEST_BYTES_MAX.parse(ConfigKey.ZOOKEEPER_REQUEST_BYTES_MAX.defaultText()),
                ConfigValues.WORDS,
                data,
                null,
                consensus,
                acceptLoss,
                found,
                shutdownTimeout,
                timing,
                mailbox,
                replicaThread,
                replica,
                requestBytesMax,
                ConfigKey.CONNECTIONS_MAX.parse(ConfigKey.CONNECTIONS_MAX.defaultText()),
                ConfigKey.CONNECTIONS_PER_ADDRESS_MAX.parse(ConfigKey.CONNECTIONS_PER_ADDRESS_MAX.defaultText()),
                0,
                journal,
                store,
                historyEntriesKept,
                Collections.emptySortedSet(),
                AccessSettings.DEFAULT,
                null,
                null,
                null,
                AuditSettings.OFF);
    }

    /**
     * Returns the peer's address. For an id that is not in the ensemble, returns a placeholder, so that the constructor
     * can report the invalid id.
     */
    private static PeerAddress addressOf(PeerId id, SortedMap<PeerId, PeerAddress> ensemble) {
        PeerAddress own = ensemble.get(id);
        return own == null ? new PeerAddress(DEFAULT_CLIENTS.host(), 0, 0) : own;
    }

    /**
     * Parses and validates a configuration.
     *
     * @throws ConfigException if a value is invalid; the message names the key and the allowed values
     */
    public static ServerConfig of(ConfigText text) {
        EnsembleTiming timing = new EnsembleTiming(
                text.get(ConfigKey.TICK_TIME),
                text.get(ConfigKey.PING_TICKS),
                text.get(ConfigKey.SYNC_TICKS),
                text.get(ConfigKey.INIT_TICKS),
                text.get(ConfigKey.DISK_STALL_TICKS),
                !text.has(ConfigKey.TICK_TIME) && !text.has(ConfigKey.PING_TICKS) && !text.has(ConfigKey.SYNC_TICKS));
        SortedMap<PeerId, PeerAddress> ensemble = text.find(ConfigKey.ENSEMBLE).orElseGet(TreeMap::new);
        if (!ensemble.isEmpty() && !text.has(ConfigKey.ID)) {
            throw new ConfigException(
                    "id is not set; set it to this peer's id in the ensemble, one of " + ensemble.keySet());
        }
        PeerId id = text.find(ConfigKey.ID).orElseGet(() -> new PeerId(1));
        if (ensemble.isEmpty()) {
            ensemble.put(id, new PeerAddress(DEFAULT_CLIENTS.host(), 0, DEFAULT_CLIENTS.port()));
        }
        PeerAddress own = ensemble.get(id);
        HostPort clients =
                text.find(ConfigKey.CLIENT).orElseGet(() -> own == null ? DEFAULT_CLIENTS : own.forClients());
        int webSocketPort = text.get(ConfigKey.WEBSOCKET_PORT);
        int zooKeeperPort = text.get(ConfigKey.ZOOKEEPER_PORT);
        String zooKeeperHost = text.find(ConfigKey.ZOOKEEPER_ADDRESS).orElse(clients.host());
        AccessSettings access = new AccessSettings(
                text.find(ConfigKey.SUPER).orElseGet(Set::of),
                text.get(ConfigKey.PLAIN),
                text.find(ConfigKey.REQUIRED).orElseGet(Set::of),
                text.get(ConfigKey.ZOOKEEPER_STRICT_ACCESS),
                text.get(ConfigKey.READ_ONLY_MODE),
                text.find(ConfigKey.SECRET).orElse(null),
                text.find(ConfigKey.INSECURE).orElseGet(Set::of));
        return new ServerConfig(
                id,
                ensemble,
                text.find(ConfigKey.PEER)
                        .orElseGet(() -> addressOf(id, ensemble).forPeers()),
                clients,
                webSocketPort < 0 ? null : new HostPort(clients.host(), webSocketPort),
                zooKeeperPort < 0 ? null : new HostPort(zooKeeperHost, zooKeeperPort),
                text.get(ConfigKey.ZOOKEEPER_ADVERTISED),
                requestBytes(text, ConfigKey.ZOOKEEPER_REQUEST_BYTES_MAX),
                text.get(ConfigKey.ZOOKEEPER_WORDS),
                text.dataDirectory(),
                text.find(ConfigKey.JOURNAL_DIRECTORY).orElse(null),
                text.get(ConfigKey.CONSENSUS),
                text.get(ConfigKey.ACCEPT_LOSS),
                text.find(ConfigKey.FOUND).orElseGet(() -> new TreeSet<>(ensemble.keySet())),
                text.get(ConfigKey.SHUTDOWN_TIMEOUT),
                timing,
                mailbox(text),
                text.get(ConfigKey.REPLICA_THREAD),
                replica(text, timing),
                requestBytes(text, ConfigKey.REQUEST_BYTES_MAX),
                text.get(ConfigKey.CONNECTIONS_MAX),
                text.get(ConfigKey.CONNECTIONS_PER_ADDRESS_MAX),
                text.get(ConfigKey.WATCH_BYTES_MAX),
                journal(text),
                store(text),
                text.get(ConfigKey.HISTORY_ENTRIES_KEPT),
                text.find(ConfigKey.WEBSOCKET_ORIGINS).orElseGet(TreeSet::new),
                access,
                text.get(ConfigKey.ADMIN).orElse(null),
                sasl(text),
                TlsSettings.of(text, access, clients.host()),
                new AuditSettings(
                        text.get(ConfigKey.AUDIT).on(),
                        text.get(ConfigKey.LOG_FORMAT).equals("json"),
                        text.get(ConfigKey.SLOW_AFTER)),
                text.get(ConfigKey.ZOOKEEPER_METRICS));
    }

    private static int requestBytes(ConfigText text, ConfigKey<Integer> key) {
        int bytes = text.get(key);
        long needed = (long) bytes * MemoryBudgets.HEAP_PER_REQUEST_BYTE;
        if (needed > MemoryBudgets.ofThisJvm().heap()) {
            throw new ConfigException(key.name() + ": requests of " + bytes + " bytes need a heap of more than "
                    + (needed >> 20) + " MiB; lower this limit, or give every peer a larger heap (-Xmx)");
        }
        return bytes;
    }

    private static @Nullable SaslSettings sasl(ConfigText text) {
        boolean withoutHost = text.get(ConfigKey.REMOVE_HOST);
        boolean withoutRealm = text.get(ConfigKey.REMOVE_REALM);
        return text.find(ConfigKey.JAAS)
                .map(file -> new SaslSettings(file, withoutHost, withoutRealm))
                .orElse(null);
    }

    private static MailboxBounds mailbox(ConfigText text) {
        return new MailboxBounds(
                text.get(ConfigKey.LIVE_INPUTS_MAX),
                text.get(ConfigKey.CLIENT_INPUTS_MAX),
                text.get(ConfigKey.DRAIN_INPUTS_MAX),
                text.get(ConfigKey.LANE_QUOTA));
    }

    private static ReplicaConfig.Bounds replica(ConfigText text, EnsembleTiming timing) {
        return new ReplicaConfig.Bounds(
                text.get(ConfigKey.PENDING_WRITES_MAX),
                text.get(ConfigKey.WAITING_READS_MAX),
                timing.ticksOf(text.get(ConfigKey.READ_WAIT)),
                text.get(ConfigKey.SUBSCRIPTIONS_MAX),
                text.get(ConfigKey.CHANGE_LOG_MEMORY),
                text.get(ConfigKey.SLICE_MAX),
                timing.ticksOf(text.get(ConfigKey.BOOKMARK_INTERVAL)),
                stallTicks(text.get(ConfigKey.SUBSCRIBER_STALL_TIME), timing),
                Math.toIntExact(text.get(ConfigKey.REPLY_BYTES_MAX)),
                text.get(ConfigKey.TREE_BYTES_MAX),
                responseBytesMax(),
                text.get(ConfigKey.VALUE_CACHE));
    }

    /**
     * Returns the memory budget for responses. A response lives first on the heap and then in a direct buffer, so the
     * budget is a share of the heap or of direct memory, whichever is smaller.
     */
    private static long responseBytesMax() {
        long heap = MemoryBudgets.ofThisJvm().heap();
        long direct = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
        // If MaxDirectMemorySize is 0, the JVM limits direct memory to the heap size.
        return ReplicaConfig.Bounds.answerShare(direct == 0 ? heap : Math.min(heap, direct));
    }

    /**
     * Converts the timeout for stalled subscribers to ticks. Zero means no timeout; any other duration becomes at least
     * one tick.
     */
    private static int stallTicks(Duration time, EnsembleTiming timing) {
        return time.isZero() ? 0 : timing.ticksOf(time);
    }

    private static JournalThread.Settings journal(ConfigText text) {
        return new JournalThread.Settings(
                text.get(ConfigKey.IDLE_AFTER),
                text.get(ConfigKey.SPACE_CHECK_INTERVAL),
                text.get(ConfigKey.FREE_BYTES_MIN));
    }

    private static StoreThread.Settings store(ConfigText text) {
        return new StoreThread.Settings(
                text.get(ConfigKey.COMMIT_BYTES),
                text.get(ConfigKey.COMMIT_INTERVAL),
                text.get(ConfigKey.CHANGES_MAX),
                StoreThread.Settings.DEFAULT.bytesMax(),
                new ScrubSchedule.Settings(
                        text.get(ConfigKey.SCRUB_INTERVAL), text.get(ConfigKey.SCRUB_BYTES_PER_SECOND)));
    }

    private static void requireBootstrapQuorum(
            PeerId id, SortedMap<PeerId, PeerAddress> ensemble, SortedSet<PeerId> found) {
        Ensemble peers = new Ensemble(id, ensemble.keySet());
        if (!ensemble.keySet().containsAll(found) || !peers.quorum().isReachedBy(found)) {
            throw new ConfigException("found: \"" + found + "\" is not allowed; list at least "
                    + peers.quorum().size() + " of the peer ids " + ensemble.keySet());
        }
    }

    /**
     * Rejects an address that the ensemble uses twice. Port 0 may be repeated, because each use selects a different
     * free port.
     */
    private static void requireDistinctAddresses(SortedMap<PeerId, PeerAddress> ensemble) {
        TreeMap<String, PeerId> users = new TreeMap<>();
        ensemble.forEach((id, address) -> {
            for (HostPort used : new HostPort[] {address.forPeers(), address.forClients()}) {
                PeerId other = used.port() == 0 ? null : users.put(used.toString(), id);
                if (other != null) {
                    throw new ConfigException("ensemble: " + used + " is used twice, by peer " + other + " and by peer "
                            + id + "; use a different address for each port");
                }
            }
        });
    }

    /** Whether this peer listens for other peers. A sole peer does so only if a peer port is configured. */
    public boolean hasPeerPort() {
        return peers.port() != 0 || !isAlone();
    }

    /** Whether this peer is the only one in the configured ensemble. */
    public boolean isAlone() {
        return ensemble.size() == 1;
    }
}
