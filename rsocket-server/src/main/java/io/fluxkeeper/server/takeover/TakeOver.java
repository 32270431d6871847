package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.SaslSettings;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.migration.ZooKeeperFence.Stage;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.tool.Tools;
import io.fluxkeeper.server.zookeeper.sasl.SaslService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.ChannelBindException;
import reactor.util.retry.Retry;

/** The flag {@code --take-over}: delays a peer's start until it can replace the ZooKeeper server beside it. */
public final class TakeOver {

    /** The smallest ensemble that has a quorum without one of its peers. */
    private static final int REJOIN_PEERS_MIN = 3;

    /** Marks a data directory that was empty after the take-over, until the peer has joined an ensemble. */
    private static final String REJOINING = "take-over.rejoining";

    private static final Duration PORT_DELAY_MIN = Duration.ofMillis(200);
    private static final Duration PORT_DELAY_MAX = Duration.ofSeconds(2);
    private static final int PORT_RETRIES_MAX = 100;

    @Option(
            names = "--take-over",
            paramLabel = "ZOO.CFG",
            description =
                    "Follow the ZooKeeper server on this machine, and replace it with its sessions when all ZooKeeper servers have stopped.")
    private @Nullable Path zooCfg;

    @Option(
            names = "--take-over-ports",
            paramLabel = "PORT",
            split = ",",
            description =
                    "The ports at which the peers coordinate a take-over, in the order of their ids; default 7700 + id.")
    private List<Integer> ports = new ArrayList<>();

    /** The fence to mark when the peer serves; null if no take-over is in progress. */
    private @Nullable ZooKeeperFence pending;

    private boolean besideFence;

    /** Tells the other peers that the state is installed here; null on those peers. */
    private @Nullable ReportExchange exchange;

    /**
     * Blocks until the peer may start, and returns its configuration.
     *
     * @param warmUp loads the peer's code; called only if the peer has to wait for ZooKeeper
     * @throws StartException if this peer cannot take over
     */
    public ServerConfig await(ServerConfig config, ConfigText text, Runnable warmUp) {
        Path file = zooCfg;
        Staging staging = new Staging(config);
        try {
            staging.finishCommit();
            if (file == null) {
                return config;
            }
            if (staging.hasPeerData()) {
                resume(config, file);
                return isStillRejoining(config) ? abstaining(config, text) : config;
            }
            if (Files.notExists(file)) {
                throw new IOException(file + " does not exist; if the take-over is over, remove --take-over");
            }
            ZooKeeperSetup setup = ZooKeeperSetup.read(file, config.id());
            besideFence = true;
            if (new ZooKeeperFence(setup.logDir()).stage() == Stage.COMPLETE) {
                return rejoining(config, text);
            }
            standBy(config, file, setup, warmUp);
            return config;
        } catch (IOException failure) {
            throw new StartException("cannot take over: " + Tools.describe(failure), failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while waiting to take over", interrupted);
        }
    }

    private void standBy(ServerConfig config, Path file, ZooKeeperSetup setup, Runnable warmUp)
            throws IOException, InterruptedException {
        setup.requireReplaceableBy(config);
        if (config.acceptLoss() || !config.found().equals(config.ensemble().keySet())) {
            throw new ConfigException("--take-over needs all peers; remove --found and --accept-loss");
        }
        SaslSettings sasl = config.sasl();
        if (sasl != null) {
            SaslService unused = SaslService.of(sasl); // an unusable file must fail while ZooKeeper still runs
        }
        ZooKeeperFence fence = new ZooKeeperFence(setup.logDir());
        if (fence.stage() == null) {
            ZooKeeperProbe.requireNewPortsFree(config, setup);
        }
        try (StatusPort status = new StatusPort(config)) {
            ReportExchange reports = new ReportExchange(config, ports);

            if (fence.stage() == null) {
                warmUp.run();
            }
            if (new Standby(config, file, setup, reports, status).run()) {
                exchange = reports;
            } else {
                reports.close();
            }
        }
        pending = fence;
        log().info("ZooKeeper's last state is installed. Starting the peer");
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
            log().info(
                            "Ignoring --take-over: this peer has data, and ZooKeeper's files cannot be read ({})",
                            Tools.describe(removed));
            return;
        }
        besideFence = stage != null;
        pending = stage == null || stage == Stage.COMPLETE ? null : fence;
        if (stage == Stage.SOURCE) {
            exchange = new ReportExchange(config, ports);
            exchange.publish(Report.of(config.id(), Phase.INSTALLED));
        }
    }

    /**
     * Peers that lost their disks after the take-over must not bootstrap an empty ensemble. Only the first one abstains,
     * which is enough, so that the others can still bootstrap from a backup that is restored there.
     */
    private static ServerConfig rejoining(ServerConfig config, ConfigText text) throws IOException {
        if (!config.id().equals(config.ensemble().firstKey())) {
            return config;
        }
        if (config.ensemble().size() < REJOIN_PEERS_MIN) {
            throw new IOException("the take-over is complete, so ZooKeeper's data is outdated, but " + config.data()
                    + " is empty; restore a backup, or remove --take-over");
        }
        DiskFiles data = new DiskFiles(config.data());
        Files.write(data.path(REJOINING), new byte[0]);
        data.syncDirectory();
        return abstaining(config, text);
    }

    /** The first start creates a journal, so later ones cannot tell by the files alone that the peer is still empty. */
    private static boolean isStillRejoining(ServerConfig config) throws IOException {
        Path marker = config.data().resolve(REJOINING);
        if (!Files.exists(marker) || config.ensemble().size() < REJOIN_PEERS_MIN) {
            return false;
        }
        if (EnsembleFile.readIfIntact(new DiskFiles(config.data())).members() == null) {
            return true;
        }
        Files.delete(marker);
        return false;
    }

    private static ServerConfig abstaining(ServerConfig config, ConfigText text) {
        log().warn(
                        "This peer lost its data after the take-over, and needs the other peers. If they do not serve, restore a backup on this peer, or remove --take-over");
        ConfigText founders = new ConfigText();
        founders.set(
                ConfigKey.FOUND,
                config.ensemble().keySet().stream()
                        .filter(peer -> !peer.equals(config.id()))
                        .map(PeerId::toString)
                        .collect(Collectors.joining(",")));
        return ServerConfig.of(text.overlaidBy(founders));
    }

    /**
     * Guards the start of a peer beside a fenced server. If ZooKeeper's service is restarted or still enabled, the server
     * holds its ports while it loads its tree, and only then fails at the fence.
     */
    public <T> Mono<T> retryWhilePortsAreTaken(Mono<T> start) {
        if (!besideFence) {
            return start;
        }
        return Mono.fromRunnable(this::requireUnbrokenFence)
                .then(start)
                .retryWhen(Retry.backoff(PORT_RETRIES_MAX, PORT_DELAY_MIN)
                        .maxBackoff(PORT_DELAY_MAX)
                        .scheduler(Schedulers.boundedElastic())
                        .filter(failure -> failure.getCause() instanceof ChannelBindException)
                        .doBeforeRetry(retry -> log().warn(
                                        "{}. Retrying; stop and disable ZooKeeper's service",
                                        retry.failure().getMessage()))
                        .onRetryExhaustedThrow((spec, last) -> last.failure()));
    }

    private void requireUnbrokenFence() {
        ZooKeeperFence fence = pending;
        if (fence == null) {
            return;
        }
        try {
            fence.requireUnbroken();
        } catch (IOException broken) {
            throw new StartException("cannot take over: " + Tools.describe(broken) + fence.wayBack(), broken);
        }
    }

    /** Whether ZooKeeper has stopped and its clients are waiting for this peer. */
    public boolean isInProgress() {
        return pending != null;
    }

    /** Call when the peer serves. All peers have then left the standby, because the bootstrap needs them all. Blocks. */
    public void complete() {
        if (exchange != null) {
            exchange.close();
        }
        if (pending != null) {
            try {
                pending.write(Stage.COMPLETE);
                log().info(
                                "The take-over is complete. Disable ZooKeeper's service; {} keeps it from starting",
                                pending.file());
            } catch (IOException failure) {
                log().warn(
                                "The take-over is complete, but that cannot be recorded; remove --take-over: {}",
                                Tools.describe(failure));
            }
        }
    }

    /** Not a constant, because this class loads before the configuration is read, and the first logger fixes the log's format. */
    private static Logger log() {
        return LoggerFactory.getLogger(TakeOver.class);
    }
}
