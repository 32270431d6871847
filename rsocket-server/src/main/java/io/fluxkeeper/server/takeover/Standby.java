package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.migration.ZooKeeperMirror;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import io.fluxkeeper.server.takeover.Agreement.Step;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.tool.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the steps of the {@link Agreement} until the peer may start. */
final class Standby {
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);

    private final ServerConfig config;
    private final ZooKeeperSetup setup;
    private final ZooKeeperFence fence;
    private final SourceMonitor monitor;
    private final ZooKeeperMirror mirror;
    private final Staging staging;
    private final ReportExchange exchange;
    private final StatusPort status;
    private final PortReservation reservation;

    /** The report with the server's final vote; null unless the server is fenced. */
    private @Nullable Report vote;

    /** Describes the state that this peer has converted beside the winner; null if there is none. */
    private @Nullable Report prepared;

    private String logged = "";

    Standby(
            ServerConfig config,
            Path zooCfg,
            ZooKeeperSetup setup,
            ReportExchange exchange,
            StatusPort status,
            PortReservation reservation) {
        this.config = config;
        this.setup = setup;
        this.exchange = exchange;
        this.status = status;
        this.reservation = reservation;
        this.fence = new ZooKeeperFence(setup.logDir());
        this.monitor = new SourceMonitor(config, zooCfg, setup, exchange, new Checklist());
        this.mirror = monitor.mirror();
        this.staging = new Staging(config);
    }

    /** Blocks until the operator has stopped ZooKeeper. Returns the last step. */
    Step run() throws IOException, InterruptedException {
        LOG.info("Take-over: loading ZooKeeper's files, and timing a trial conversion");
        try (monitor) {
            while (true) {
                try {
                    Agreement agreement = fence.stage() == null ? follow() : exchange.publish(finalVote());
                    show(agreement);
                    switch (agreement.next()) {
                        case WAIT -> Thread.sleep(SourceMonitor.POLL_INTERVAL.toMillis());
                        case FENCE -> raiseFence(agreement.lastQuorum());
                        case INSTALL -> {
                            install(agreement);
                            return Step.INSTALL;
                        }
                        case PREPARE -> prepare(agreement);
                        case JOIN -> {
                            join(agreement);
                            return Step.JOIN;
                        }
                        case REJOIN -> {
                            staging.discard();
                            fence.write(ZooKeeperFence.Stage.COMPLETE);
                            return Step.REJOIN;
                        }
                    }
                } catch (IOException failure) {
                    fail(failure);
                    Thread.sleep(SourceMonitor.RETRY_DELAY.toMillis());
                }
            }
        }
    }

    private Agreement follow() throws IOException, InterruptedException {
        vote = null;
        prepared = null;
        reservation.release(); // the operator may have removed the fence
        return monitor.poll(Report.Purpose.TAKE_OVER);
    }

    private void raiseFence(ServingQuorum quorum) throws IOException {
        monitor.requireUnchangedSetup();
        fence.create(quorum.encode());
        try {
            reservation.acquire(setup);
        } catch (IOException restarted) {
            Files.delete(fence.file()); // safe, because no peer has heard of this fence
            reservation.release();
            throw restarted;
        }
    }

    private Report finalVote() throws IOException {
        if (vote == null) {
            vote = readVote();
        }
        return vote;
    }

    private Report readVote() throws IOException {
        reservation.acquire(setup);
        mirror.catchUp(true);
        fence.requireUnbroken();
        ServingQuorum quorum;
        try {
            quorum = ServingQuorum.decode(fence.lastQuorum());
        } catch (IllegalArgumentException malformed) {
            throw new IOException(fence.file() + " is damaged", malformed);
        }
        return Report.vote(config.id(), setup.observer() ? Report.NO_VOTE : mirror.epoch(), mirror.zxid(), quorum);
    }

    /** Writes this server's state, and returns its digest. */
    private long stage(Agreement agreement) throws IOException {
        Map<String, Long> settings = new HashMap<>(setup.settings());
        settings.put(
                SettingDefinition.ZOOKEEPER_EXISTS_ACL, agreement.lastQuorum().openExists() ? 0L : 1L);
        return staging.write(Readiness.requireWhole(mirror.convert(settings)));
    }

    private void install(Agreement agreement) throws IOException {
        Report elected = agreement.own();
        LOG.info(
                "This server has ZooKeeper's last state, at zxid 0x{}. Converting it",
                Long.toHexString(elected.zxid()));
        long digest = stage(agreement);
        if (fence.stage() == null || !readVote().equals(elected)) {
            throw new IOException("ZooKeeper's files changed during the conversion");
        }
        fence.write(ZooKeeperFence.Stage.SOURCE);
        commit();
        exchange.publish(elected.installed(digest));
    }

    private void prepare(Agreement agreement) throws IOException, InterruptedException {
        if (prepared == null) {
            prepared = agreement.own().installed(stage(agreement));
        } else {
            Thread.sleep(SourceMonitor.POLL_INTERVAL.toMillis());
        }
    }

    private void join(Agreement agreement) throws IOException {
        fence.write(ZooKeeperFence.Stage.FENCED); // an earlier attempt may have left SOURCE
        if (prepared != null && agreement.isInstalled(prepared)) {
            commit();
        } else {
            staging.discard();
        }
    }

    /** A failed commit must not be retried from the beginning; the next start finishes it. */
    private void commit() {
        try {
            staging.commit();
        } catch (IOException failure) {
            throw new StartException("cannot take over: " + Tools.describe(failure) + fence.wayBack(), failure);
        }
    }

    private void show(Agreement agreement) {
        String state = agreement.describe() + (agreement.next() == Step.REJOIN ? "" : fence.wayBack());
        String note = vote != null ? state : state + monitor.figures(agreement);
        status.show(note);
        if (!state.equals(logged)) {
            logged = state;
            LOG.info("Take-over: {}", note);
        }
    }

    private void fail(IOException failure) {
        prepared = null;
        vote = null;
        status.show(exchange.publish(Report.of(config.id(), Phase.NOT_READY)).describe() + fence.wayBack());
        monitor.fail(failure);
    }
}
