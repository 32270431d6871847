package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.SaslSettings;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.migration.ZooKeeperFence.Stage;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import io.fluxkeeper.server.runtime.PeerAssembly;
import io.fluxkeeper.server.runtime.PeerComponents;
import io.fluxkeeper.server.takeover.Agreement.Step;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.tool.Tools;
import io.fluxkeeper.server.zookeeper.sasl.SaslService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** Delays a peer's start until it can replace the ZooKeeper server beside it. */
public final class TakeOver {

    private static final Logger LOG = LoggerFactory.getLogger(TakeOver.class);

    /** Null if no take-over is requested. */
    private final @Nullable Path zooCfg;

    private final List<Integer> ports;
    private final PortReservation reservation = new PortReservation();

    /** The fence to mark when the peer serves; null if no take-over is in progress. */
    private @Nullable ZooKeeperFence pending;

    /** Null unless the server beside this peer is fenced. */
    private @Nullable StartGuard guard;

    /** Tells the other peers that the state is installed here, or that this peer has served; null otherwise. */
    private @Nullable ReportExchange exchange;

    /** Null until {@link #await} is called. */
    private @Nullable ServerConfig peer;

    TakeOver(@Nullable Path zooCfg, List<Integer> ports) {
        this.zooCfg = zooCfg;
        this.ports = ports;
    }

    /**
     * Blocks until the peer may start, and returns its configuration.
     *
     * @param warmUp loads the peer's code; called only if the peer has to wait for ZooKeeper
     * @throws StartException if this peer cannot take over
     */
    public ServerConfig await(ServerConfig config, ConfigText text, Runnable warmUp) {
        peer = config;
        Path file = zooCfg;
        Staging staging = new Staging(config);
        try {
            staging.finishCommit();
            if (file == null) {
                return config;
            }
            requireNoRestore(config);
            if (staging.hasPeerData()) {
                resume(config, file);
                return Rejoin.resume(config, text);
            }
            if (Files.notExists(file)) {
                throw new IOException(file + " does not exist; if the take-over is over, remove --take-over");
            }
            ZooKeeperSetup setup = ZooKeeperSetup.read(file, config.id());
            ZooKeeperFence fence = new ZooKeeperFence(setup.logDir());
            if (fence.stage() == null && setup.hasLostId() && !fence.hasLogs()) {
                // A volume that is not mounted looks the same, and a start would leave data that blocks the take-over.
                PortReservation.requireClientPortsFree(
                        setup,
                        setup.dataDir() + " has no myid, so if ZooKeeper runs there, give this peer its files"
                                + " at the paths in " + file);
                LOG.warn(
                        "{} has no myid, and ZooKeeper has no logs, so the take-over is over. Joining the other peers",
                        setup.dataDir());
                return Rejoin.begin(config, text);
            }
            guard = new StartGuard(fence, reservation);
            if (fence.stage() == Stage.COMPLETE || standBy(config, file, setup, warmUp) == Step.REJOIN) {
                return Rejoin.begin(config, text);
            }
            pending = fence;
            LOG.info("ZooKeeper's last state is installed. Starting the peer");
            return config;
        } catch (IOException failure) {
            throw new StartException("cannot take over: " + Tools.describe(failure), failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while waiting to take over", interrupted);
        }
    }

    private Step standBy(ServerConfig config, Path file, ZooKeeperSetup setup, Runnable warmUp)
            throws IOException, InterruptedException {
        requireUsable(config, setup);
        ZooKeeperFence fence = new ZooKeeperFence(setup.logDir());
        if (fence.stage() == null) {
            PortReservation.requireNewPortsFree(config, setup);
        }
        try (StatusPort status = new StatusPort(config)) {
            ReportExchange reports = new ReportExchange(config, ports, Phase.BUSY);
            try {
                if (fence.stage() == null) {
                    warmUp.run();
                }
                Step last = new Standby(config, file, setup, reports, status, reservation).run();
                exchange = last == Step.INSTALL ? reports : null;
                return last;
            } finally {
                if (exchange == null) {
                    reports.close();
                }
            }
        }
    }

    private static void requireNoRestore(ServerConfig config) throws IOException {
        if (Files.isDirectory(config.data())) {
            Restoration.requireFinished(new DiskFiles(config.data()));
        }
    }

    /** Fails now if the peer could not start once ZooKeeper is fenced. */
    static void requireUsable(ServerConfig config, ZooKeeperSetup setup) throws IOException {
        requireNoRestore(config);
        setup.requireReplaceableBy(config);
        if (config.acceptLoss() || !config.found().equals(config.ensemble().keySet())) {
            throw new ConfigException("--take-over needs all peers; remove --found and --accept-loss");
        }
        SaslSettings sasl = config.sasl();
        if (sasl != null) {
            SaslService _ = SaslService.of(sasl);
        }
    }

    /** Handles the flag on a peer that has data: the take-over was interrupted near its end, or is long over. */
    private void resume(ServerConfig config, Path file) {
        ZooKeeperFence fence;
        Stage stage;
        try {
            fence = new ZooKeeperFence(ZooKeeperSetup.read(file, config.id()).logDir());
            stage = fence.stage();
            if (stage == null && fence.hasLogs()) {
                throw new StartException(
                        "cannot take over: " + config.data()
                                + " already has data, but ZooKeeper is not fenced, so its data may be newer. To take over, empty the data directory. To serve the peer's data, remove --take-over");
            }
        } catch (IOException removed) {
            LOG.info(
                    "Ignoring --take-over: this peer has data, and ZooKeeper's files cannot be read ({})",
                    Tools.describe(removed));
            return;
        }
        guard = stage == null ? null : new StartGuard(fence, reservation);
        pending = stage == null || stage == Stage.COMPLETE ? null : fence;
        if (stage == Stage.SOURCE) {
            exchange = new ReportExchange(config, ports, Phase.INSTALLED);
        } else if (stage == Stage.COMPLETE) {
            reportComplete(config);
        }
    }

    /** A peer that is emptied before it has served learns only from these reports that the take-over is over. */
    private void reportComplete(ServerConfig config) {
        try {
            exchange = exchange == null ? new ReportExchange(config, ports, Phase.COMPLETE) : exchange;
            exchange.publish(Report.of(config.id(), Phase.COMPLETE));
        } catch (StartException | ConfigException unusable) {
            LOG.warn("Cannot report the take-over to the other peers; remove --take-over: {}", unusable.getMessage());
        }
    }

    /** Returns the components with which the peer must start. */
    public PeerComponents components(Supplier<PeerComponents> usual) {
        PeerComponents parts = isInProgress() ? PeerAssembly.onFreshPorts() : usual.get();
        return guard == null ? parts : guard.around(parts);
    }

    /** Repeats the peer's start while a fenced server holds one of its ports. */
    public <T> Mono<T> retryWhilePortsAreTaken(Mono<T> start) {
        return guard == null ? start : guard.retryWhilePortsAreTaken(start);
    }

    /** Whether ZooKeeper has stopped and its clients are waiting for this peer. */
    public boolean isInProgress() {
        return pending != null;
    }

    /** Call when the peer serves. All peers have then left the standby, because the bootstrap needs them all. Blocks. */
    public void complete() {
        if (pending != null) {
            reportComplete(Objects.requireNonNull(peer));
            try {
                pending.write(Stage.COMPLETE);
                LOG.info(
                        "The take-over is complete. Disable ZooKeeper's service; {} keeps it from starting",
                        pending.file());
            } catch (IOException failure) {
                LOG.warn(
                        "The take-over is complete, but that cannot be recorded; remove --take-over: {}",
                        Tools.describe(failure));
            }
        }
    }

    /** Frees the ports, as the end of the process does. */
    void close() throws IOException {
        if (exchange != null) {
            exchange.close();
        }
        reservation.release();
    }
}
