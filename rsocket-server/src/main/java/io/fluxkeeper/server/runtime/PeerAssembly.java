package io.fluxkeeper.server.runtime;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.PeerMessageCodec;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.paxos.MultiPaxos;
import io.fluxkeeper.core.consensus.paxos.PaxosCodec;
import io.fluxkeeper.core.consensus.paxos.PaxosLimits;
import io.fluxkeeper.core.consensus.paxos.PaxosTiming;
import io.fluxkeeper.core.consensus.zab.Zab;
import io.fluxkeeper.core.consensus.zab.ZabCodec;
import io.fluxkeeper.core.consensus.zab.ZabLimits;
import io.fluxkeeper.core.consensus.zab.ZabTiming;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.journal.SplitDirectories;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.repair.RepairDirectory;
import io.fluxkeeper.core.replica.Replica;
import io.fluxkeeper.core.replica.contract.AddressAnnouncementCodec;
import io.fluxkeeper.core.replica.contract.CheckpointBounds;
import io.fluxkeeper.core.replica.contract.PeerAccess;
import io.fluxkeeper.core.replica.contract.PeerFrameCodec;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaMessageCodec;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.link.HostsFile;
import io.fluxkeeper.link.Loops;
import io.fluxkeeper.link.file.FileErrors;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.admin.PrometheusExporter;
import io.fluxkeeper.server.client.AllowedOrigins;
import io.fluxkeeper.server.client.ClientListener;
import io.fluxkeeper.server.client.PeerRelay;
import io.fluxkeeper.server.config.EnsembleTiming;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.PeerAddress;
import io.fluxkeeper.server.config.SaslSettings;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.FileLimit;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.Operators;
import io.fluxkeeper.server.loop.PeerFailure;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.loop.ReplicaExecutor;
import io.fluxkeeper.server.loop.ReplicaSteps;
import io.fluxkeeper.server.loop.ReplicaThread;
import io.fluxkeeper.server.loop.SharedThread;
import io.fluxkeeper.server.loop.StateSize;
import io.fluxkeeper.server.peer.ForeignPeers;
import io.fluxkeeper.server.peer.PeerLinks;
import io.fluxkeeper.server.peer.PeerLinksConfig;
import io.fluxkeeper.server.process.Flags;
import io.fluxkeeper.server.repair.RepairThread;
import io.fluxkeeper.server.tls.PeerTls;
import io.fluxkeeper.server.tls.PortTls;
import io.fluxkeeper.server.tls.SecretSource;
import io.fluxkeeper.server.warmup.JvmWarmup;
import io.fluxkeeper.server.zookeeper.HttpCommands;
import io.fluxkeeper.server.zookeeper.ZooKeeperListener;
import io.fluxkeeper.server.zookeeper.ZooKeeperSettings;
import io.fluxkeeper.server.zookeeper.sasl.SaslService;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.resources.LoopResources;

/** Creates the production components of a peer; the only class that depends on their implementations. */
public final class PeerAssembly implements PeerComponents {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAssembly.class);

    private static final int INCARNATION_RANDOM_BITS = 20;
    /** With this many processors or fewer, a dedicated replica thread costs more in context switches than it gains. */
    private static final int FEW_PROCESSORS = 2;

    /**
     * How long a single peer with an empty data directory waits before it bootstraps a new ensemble. The peer may
     * belong to an existing ensemble, whose members need time to dial it: one connect timeout plus the longest retry
     * delay.
     */
    private static final Duration BOOTSTRAP_DELAY =
            PeerLinksConfig.Timing.DEFAULT.connectTimeout().plus(PeerLinksConfig.Timing.DEFAULT.retryMax());

    /** The event loops of the peer and client ports; disposed of last, when the data directory is released. */
    private final LoopResources loops = Loops.create("fluxkeeper-io", eventLoops());

    /** The admin port, or null if it is disabled. Opened before the other components. */
    private @Nullable AdminPort admin;

    /** The memory budget for watches, shared by the replica and the client port. Set when the replica is opened. */
    private @Nullable WatchBudget watchBudget;

    /** The replica's view of the members; set when the replica is opened. */
    private @Nullable Ensemble members;

    /** Whether the recovered state had a member list at startup; set when the replica is opened. */
    private boolean hasMemberList;
    /** The data directory, as used for repairs; set when the replica is opened. */
    private volatile @Nullable RepairDirectory directory;

    /** Reaches the other members; set when the peer port is opened. */
    private volatile PeerRelay.Members others = PeerRelay.Members.NONE;

    /** Set when the client port is opened. */
    private volatile @Nullable PeerRelay relay;

    private final boolean delaysBootstrap;
    private final UnaryOperator<FrontServices> adjustFront;

    public PeerAssembly() {
        this(UnaryOperator.identity());
    }

    /** Lets a test replace the budgets that have no configuration key. */
    public PeerAssembly(UnaryOperator<FrontServices> adjustFront) {
        this(true, adjustFront);
    }

    private PeerAssembly(boolean delaysBootstrap, UnaryOperator<FrontServices> adjustFront) {
        this.delaysBootstrap = delaysBootstrap;
        this.adjustFront = adjustFront;
    }

    /**
     * Creates an assembly that bootstraps without delay. Use it only with newly allocated ports: no existing ensemble
     * can know those ports, so there is no need to wait for one to connect.
     */
    public static PeerAssembly onFreshPorts() {
        return new PeerAssembly(false, UnaryOperator.identity());
    }

    @Override
    public Admin admin(ServerConfig config, HealthState healthState, PrometheusExporter metrics) {
        HostPort address = Objects.requireNonNull(config.admin(), "the admin address must be set");
        AdminPort port = new AdminPort(config, address, healthState, metrics);
        admin = port;
        return port.asPart(address.host());
    }

    @Override
    public Opened open(ServerConfig config) throws IOException {
        NavigableMap<PeerId, String> addresses = new TreeMap<>();
        config.ensemble().forEach((id, address) -> addresses.put(id, address.toString()));
        Ensemble ensemble = new Ensemble(config.id(), config.ensemble().keySet(), addresses);
        PeerRecovery.Recovered recovered = recover(config, ensemble);
        requirePeerPort(config, recovered);
        members = ensemble;
        hasMemberList = recovered.log().memory().hasMemberList();
        if (delaysBootstrap && config.isAlone() && config.hasPeerPort()) {
            ensemble.foreign().delayBootstrap(config.timing().ticksOf(BOOTSTRAP_DELAY));
        }
        long incarnation = incarnation();
        ReplicaConfig replicaConfig = new ReplicaConfig(
                ensemble,
                incarnation,
                (int) config.timing().tickTime().toMillis(),
                config.replica(),
                Flags.version(),
                CheckpointBounds.DEFAULT,
                new PeerAccess(
                        config.access().isRestricted(),
                        isPeerPortExposed(config),
                        config.access().strict(),
                        config.access().readOnlyMode(),
                        config.access().secret() != null));
        watchBudget = new WatchBudget(clientLimits(config).watchBytesMax(), new AtomicLong()::addAndGet);
        Replica replica = new Replica(
                replicaConfig,
                broadcast(config, ensemble, config.found(), recovered.log()),
                recovered.state(),
                recovered.lastBatch(),
                recovered.versionNeeded(),
                watchBudget);
        StateSize stateSize = new StateSize();
        Closeable lock = recovered.lock(); // the lambda below must not keep the recovered entries in memory
        return new Opened(
                ReplicaSteps.of(replica, stateSize),
                stateSize,
                recovered.journal(),
                recovered.store(),
                recovered.stores(),
                recovered.values(),
                recovered.log().committed(),
                recovered.log().applied(),
                recovered.log().ensembleId(),
                incarnation,
                recovered.log().note(),
                () -> {
                    loops.disposeLater(Duration.ZERO, Duration.ofSeconds(1)).subscribe();
                    lock.close();
                    // Free the tree now: a restart in this process loads a new tree before the old peer can be
                    // garbage-collected.
                    replica.unloadTree();
                });
    }

    @Override
    public boolean isReplicated() {
        RepairDirectory opened = directory;
        return opened != null && !opened.votersIfReplicated().isEmpty();
    }

    /**
     * Fails the start if this peer has no peer port although its data directory lists other voters. The peer could
     * never reach them, and would wait for ever.
     */
    private static void requirePeerPort(ServerConfig config, PeerRecovery.Recovered recovered) throws IOException {
        if (!config.hasPeerPort()
                && !recovered.log().acceptsLoss()
                && recovered.log().memory().listsVotersOtherThan(config.id())) {
            recovered.close();
            throw new StartException(
                    "The data directory " + config.data() + " belongs to an ensemble of several peers, and"
                            + " --ensemble is missing. Start this peer with --ensemble, and keep the directory. If the others are"
                            + " permanently lost, start this peer once with --accept-loss.");
        }
    }

    private static boolean isPeerPortExposed(ServerConfig config) {
        TlsSettings tls = config.tls();
        boolean authenticated = tls != null && tls.peers() == TlsUse.REQUIRED;
        return config.hasPeerPort()
                && !authenticated
                && new ListenAddress(config, ListenAddress.Names.OF_THIS_MACHINE)
                        .isReachableFromOtherMachines(config.peers());
    }

    /**
     * Returns a new incarnation id, which identifies this start of the peer. The id is built from the clock and a
     * random number. A counter on disk would start again when the data directory is wiped, and would then repeat
     * earlier ids.
     */
    private static long incarnation() {
        return System.currentTimeMillis() << INCARNATION_RANDOM_BITS
                | new SecureRandom().nextInt(1 << INCARNATION_RANDOM_BITS);
    }

    private PeerRecovery.Recovered recover(ServerConfig config, Ensemble ensemble) throws IOException {
        try {
            DiskFiles files = new DiskFiles(config.data());
            PeerRecovery.Options options = new PeerRecovery.Options(
                    config.id(),
                    config.consensus(),
                    EnsembleSettings.DEFAULT,
                    new TreeSet<>(config.ensemble().keySet()),
                    config.acceptLoss(),
                    JournalSettings.DEFAULT,
                    SemanticsVersion.known(),
                    new SecureRandom().nextInt());
            FileSystemPort all = SplitDirectories.of(files, config.journalDirectory(), PeerAssembly::inBackground);
            Restoration.requireFinished(all);
            MvStateStores states = new MvStateStores(files, config.id());
            PeerRecovery.Recovered recovered = PeerRecovery.start(all, states, options);
            directory = new RepairDirectory(
                    all,
                    states,
                    config.id(),
                    config.consensus(),
                    recovered.log().acceptsLoss());
            waitOutOldLeases(Duration.ofMillis(Restoration.leaseWaitMillis(all, recovered)), config, ensemble);
            return recovered;
        } catch (DataDirectoryException refused) {
            throw new StartException(String.valueOf(refused.getMessage()), refused);
        } catch (FileSystemException refused) {
            throw new StartException(
                    "the data directory " + directories(config) + " cannot be used: " + reason(refused) + " ("
                            + refused.getFile() + ")",
                    refused);
        }
    }

    /** Delays only the bootstrap. The peer must link and report its backup, or empty peers would bootstrap without it. */
    private static void waitOutOldLeases(Duration wait, ServerConfig config, Ensemble ensemble) {
        if (wait.isPositive()) {
            String why = "restored from a backup: waiting " + Math.ceilDiv(wait.toMillis(), 1_000)
                    + " s after all founders are up, the longest session timeout, so that the old ensemble's lock holders have"
                    + " stopped. If all clients are stopped, skip the wait: restore with --clients-stopped, or delete "
                    + config.data().resolve(Restoration.WAIT) + " and restart this peer";
            LOG.warn("peer {}: {}", config.id(), why);
            // The first tick may come at once.
            ensemble.foreign().waitOutLeases(config.timing().ticksOf(wait) + 1, why);
        }
    }

    /**
     * Runs an fsync on a new thread. The journal requests such an fsync only when it goes idle, which is too rare to
     * justify a permanent thread.
     */
    private static void inBackground(Runnable fsync) {
        Thread thread = new Thread(fsync, "fluxkeeper-sidecar");
        thread.setDaemon(true);
        thread.start();
    }

    private static String directories(ServerConfig config) {
        return config.data() + (config.journalDirectory() == null ? "" : ", or the journal directory,");
    }

    /**
     * Describes why the directory cannot be used. An "already exists" error means that the path is a file, not a
     * directory.
     */
    private static String reason(FileSystemException refused) {
        return refused instanceof FileAlreadyExistsException ? "it is not a directory" : FileErrors.reason(refused);
    }

    /**
     * Runs an in-memory failover of the configured algorithm ({@link JvmWarmup}), so that its code is loaded and
     * compiled before a real failover. Skipped for a single peer, and if the system property {@code fluxkeeper.skipWarmup}
     * is true, which suits tests that start hundreds of short-lived peers. Blocks for about a second.
     */
    public static void warmUp(ServerConfig config) {
        if (config.isAlone() || Boolean.getBoolean("fluxkeeper.skipWarmup")) {
            return;
        }
        try {
            new JvmWarmup(
                            ensemble -> broadcast(config, ensemble, ensemble.peers(), RecoveredLog.EMPTY),
                            frames(config.consensus()))
                    .run();
        } catch (RuntimeException stuck) {
            LOG.warn("the failover warm-up failed, which does not affect this peer: {}", stuck.toString());
        }
    }

    private static AtomicBroadcast broadcast(
            ServerConfig config, Ensemble ensemble, SortedSet<PeerId> founders, RecoveredLog log) {
        SecureRandom random = new SecureRandom();
        // The id must be positive and odd, because an even id can encode a restored backup (see InitialState).
        long freshEnsembleId = random.nextLong() >>> 1 | 1;
        if (config.consensus() == Algorithm.MULTI_PAXOS) {
            PaxosLimits limits = PaxosLimits.DEFAULT.withHistory(
                    config.historyEntriesKept(),
                    MemoryBudgets.ofThisJvm().history(),
                    MemoryBudgets.ofThisJvm().historyDuringTransfer());
            // Do not pass the SecureRandom itself, because it may block.
            RandomGenerator waits = new SplittableRandom(random.nextLong());
            return new MultiPaxos(ensemble, paxosTiming(config), log, limits, founders, freshEnsembleId, waits);
        }
        ZabLimits limits = ZabLimits.DEFAULT.withHistory(
                config.historyEntriesKept(),
                MemoryBudgets.ofThisJvm().history(),
                MemoryBudgets.ofThisJvm().historyDuringTransfer());
        return new Zab(ensemble, zabTiming(config), log, limits, founders, freshEnsembleId);
    }

    private static ZabTiming zabTiming(ServerConfig config) {
        EnsembleTiming timing = config.timing();
        ZabTiming defaults = ZabTiming.DEFAULT;
        return new ZabTiming(
                timing.pingTicks(),
                defaults.resendTicks(),
                defaults.finalizeTicks(),
                timing.syncTicks(),
                timing.initTicks(),
                timing.diskStallTicks(),
                Math.max(defaults.stateTransferTicksMax(), timing.initTicks()),
                Math.min(defaults.handOverTicksMax(), timing.ticksOf(config.shutdownTimeout())),
                timing.syncTicksMin());
    }

    private static PaxosTiming paxosTiming(ServerConfig config) {
        EnsembleTiming timing = config.timing();
        PaxosTiming defaults = PaxosTiming.DEFAULT;
        return new PaxosTiming(
                timing.pingTicks(),
                defaults.electionTicks(),
                timing.syncTicks(),
                timing.initTicks(),
                timing.diskStallTicks(),
                Math.max(defaults.stateTransferTicksMax(), timing.initTicks()),
                Math.min(defaults.handOverTicksMax(), timing.ticksOf(config.shutdownTimeout())),
                timing.syncTicksMin());
    }

    private static PeerFrameCodec frames(Algorithm consensus) {
        PeerMessageCodec codec = switch (consensus) {
            case ZAB -> new ZabCodec();
            case MULTI_PAXOS -> new PaxosCodec();
        };
        return new PeerFrameCodec(List.of(codec, new ReplicaMessageCodec(), new AddressAnnouncementCodec()));
    }

    @Override
    public ReplicaExecutor replicaExecutor(ServerConfig config, PeerFailure failure) {
        boolean shared = switch (config.replicaThread()) {
            case OWN -> false;
            case SHARED -> true;
            case AUTO -> Runtime.getRuntime().availableProcessors() <= FEW_PROCESSORS;
        };
        return shared
                ? new SharedThread(loops.onServer(LoopResources.DEFAULT_NATIVE).next())
                : new ReplicaThread(failure);
    }

    /**
     * Returns the number of event loops, which is half the cores. The other cores are left for the replica, journal,
     * store and JIT compiler threads.
     */
    private static int eventLoops() {
        return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    }

    @Override
    public Peers peers(Host host) {
        ServerConfig config = host.config();
        HostPort peerAddress = config.peers();
        if (!config.hasPeerPort()) {
            return new Peers(new NoPeers(), null, Mono.empty());
        }
        NavigableMap<PeerId, InetSocketAddress> addresses = new TreeMap<>();
        config.ensemble()
                .forEach((id, address) -> addresses.put(id, address.forPeers().unresolved()));
        PeerTls tls = TlsPorts.ofPeers(config, host.meters());
        PeerLinksConfig linksConfig = new PeerLinksConfig(
                new Ensemble(config.id(), config.ensemble().keySet()),
                host.opened().incarnation(),
                config.consensus().toString(),
                Listening.address(config, peerAddress, "peers"),
                addresses,
                PeerLinksConfig.Timing.DEFAULT,
                PeerLinksConfig.Bounds.DEFAULT.withRequests(clientLimits(config)
                        .unansweredBytesMaxOf(config.replica().pendingWritesMax())),
                HostsFile.ofSystem(),
                tls);
        ForeignPeers foreign = new ForeignPeers(
                Objects.requireNonNull(members, "the replica must be opened first"),
                host.ensembleId(),
                why -> host.misplaced().accept(new StartException("The data directory " + config.data() + " " + why)));
        RepairDirectory opened = Objects.requireNonNull(directory, "the replica must be opened first");
        Function<byte[], Mono<byte[]>> responder = RepairThread.responder(opened, host.store());
        PeerLinks links = new PeerLinks(
                linksConfig,
                foreign,
                frames(config.consensus()),
                host.mailbox(),
                host.store(),
                host.values(),
                responder,
                this::answerRelayed,
                local -> StateMachine.loader(EnsembleSettings.DEFAULT, local),
                loops,
                host.meters());
        InetSocketAddress bound = Listening.listen(List.of(new Listening.Port("peers", peerAddress)), links.start());
        others = links::relay;
        RepairThread repair = new RepairThread(opened, host.repairs(), responder, links::repairSources, host.failure());
        repair.start();
        Mono<Void> close = Mono.fromFuture(repair::stop).then(links.stop()).doFinally(ended -> tls.close());
        return new Peers(links, Listening.at(peerAddress.host(), bound), close);
    }

    @Override
    public Clients clients(Host host) throws IOException {
        ServerConfig config = host.config();
        PortTls tls = TlsPorts.ofClients(config, false);
        tls.registerMeters(host.meters());
        tls.registerPlainMeters(host.meters(), "clients");
        FileLimit files = FileLimit.ofThisProcess();
        String tooFewFiles = files.warning(clientLimits(config));
        if (tooFewFiles != null) {
            LOG.warn("peer {}: {}", config.id(), tooFewFiles);
        }
        Path secret = config.access().secret();
        Set<Identity> named = config.access().operators();
        FrontServices front = adjustFront.apply(FrontServices.of(
                host.mailbox(),
                new FrontPort(),
                clientLimits(config),
                files,
                secret == null ? Operators.of(config.data(), named) : Operators.withoutTokenFile(named),
                config.access(),
                tls,
                host.requestObservers()));
        Runnable stopFollowing = secret == null
                ? () -> {}
                : SecretSource.follow(secret, current -> {
                    front.operators().accept(current);
                    tls.reloadNow(); // an operator who reconnects must see the current CA, for which it issues tokens
                    front.users().closeHoldersOfSecret();
                });
        Runnable stopReloading = () -> {
            tls.close();
            stopFollowing.run();
        };
        try {
            return listenForClients(host, front, stopReloading);
        } catch (RuntimeException notListening) {
            stopReloading.run();
            throw notListening;
        }
    }

    private Clients listenForClients(Host host, FrontServices front, Runnable whenClosed) {
        ServerConfig config = host.config();
        WatchBudget watches = Objects.requireNonNull(watchBudget, "the replica must be opened first");
        front.admission().borrowFrom(watches);
        ClientListener listener = new ClientListener(
                front,
                watches,
                host.meters(),
                loops,
                (peer, request) -> peer.equals(config.id()) ? answerRelayed(request) : others.send(peer, request));
        relay = listener.relay();
        HostPort webSocket = config.webSocket();
        List<Listening.Port> ports = new ArrayList<>(List.of(new Listening.Port("clients", config.clients())));
        if (webSocket != null) {
            ports.add(new Listening.Port("WebSocket clients", webSocket));
        }
        ClientListener.Listening listening = Listening.listen(
                ports,
                listener.start(
                        Listening.address(config, config.clients(), "clients"),
                        webSocket == null ? null : Listening.address(config, webSocket, "WebSocket clients"),
                        new AllowedOrigins(config.webSocketOrigins())));
        InetSocketAddress webSocketBound = listening.webSocketAddress();
        String reason = "the server is shutting down";
        Mono<Void> close = listening.stop(reason);
        HostPort zooKeeper = null;
        HostPort zooKeeperSecure = null;
        HttpCommands commands = null;
        if (ZooKeeperPorts.isEnabled(config)) {
            ZooKeeperPort port = listenForZooKeeper(config, front, host.meters());
            commands = port.listener().commands(id -> hostOf(config, id));
            zooKeeper = port.bound().primary().address();
            zooKeeperSecure = port.bound().secureAddress();
            close = port.bound().stopAccepting().then(close);
        }
        HostPort bound = Listening.at(config.clients().host(), listening.tcpAddress());
        if (admin != null) {
            admin.open(host, front, bound, commands, listener.relay());
        }
        return new Clients(
                front.port(),
                bound,
                webSocketBound == null ? null : Listening.at(config.clients().host(), webSocketBound),
                zooKeeper,
                zooKeeperSecure,
                front.port().disperse(reason),
                close.doFinally(ended -> whenClosed.run()));
    }

    private Mono<byte[]> answerRelayed(byte[] request) {
        PeerRelay opened = relay;
        return opened == null ? Mono.error(new IllegalStateException("it is starting")) : opened.respond(request);
    }

    private static String hostOf(ServerConfig config, PeerId peer) {
        PeerAddress address = config.ensemble().get(peer);
        return address == null ? "" : address.forClients().host();
    }

    private record ZooKeeperPort(ZooKeeperListener listener, ZooKeeperPorts bound) {}

    private ZooKeeperPort listenForZooKeeper(ServerConfig config, FrontServices front, PeerMeters meters) {
        PeerAddress member = config.ensemble().get(config.id());
        boolean alone = member == null || config.ensemble().size() == 1;
        SaslSettings saslSettings = config.sasl();
        SaslService sasl = saslSettings == null ? null : SaslService.of(saslSettings);
        ZooKeeperListener listener = new ZooKeeperListener(
                front,
                new ZooKeeperSettings(
                        config.id(),
                        alone,
                        config.data(),
                        Objects.requireNonNullElse(config.journalDirectory(), config.data()),
                        config.zooKeeperRequestBytesMax(),
                        config.zooKeeperWords(),
                        sasl),
                meters,
                loops);
        ZooKeeperPorts bound = new ZooKeeperPorts(config, listener, front);
        DisposableServer server = bound.primary().server();

        if (member != null && (!alone || config.zooKeeperAdvertised().address() != null)) {
            listener.advertise(
                    config.zooKeeperAdvertised().or(Listening.at(member.host(), server.address())),
                    config.zooKeeperAdvertised().onlyIfListed(),
                    server);
        } else if (hasMemberList) {
            // A copied data directory still lists the original peers in /zookeeper/config, so remove their entries.
            listener.advertise(null, false, server);
        }
        return new ZooKeeperPort(listener, bound);
    }

    public static ClientLimits clientLimits(ServerConfig config) {
        ClientLimits limits = ClientLimits.DEFAULT
                .withRequestBytesMax(config.requestBytesMax())
                .withConnectionsMax(config.connectionsMax(), config.connectionsPerAddressMax());
        return config.watchBytesMax() == 0 ? limits : limits.withWatchBytesMax(config.watchBytesMax());
    }
}
