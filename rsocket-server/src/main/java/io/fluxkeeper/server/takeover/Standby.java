package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.migration.ZooKeeperMirror;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.tool.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the local ZooKeeper server, and takes the steps of the {@link Agreement} until the peer may start. */
final class Standby {
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration READ_INTERVAL = Duration.ofMillis(200);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** How long a follower's log may trail the transactions that it has committed. */
    private static final Duration LOG_DELAY_MAX = Duration.ofSeconds(2);

    private final ServerConfig config;
    private final Path zooCfg;
    private final ZooKeeperSetup setup;
    private final ZooKeeperFence fence;
    private final ZooKeeperMirror mirror;
    private final ZooKeeperProbe probe;
    private final Readiness readiness;
    private final Staging staging;
    private final ReportExchange exchange;
    private final StatusPort status;
    private final PortReservation reservation;

    /** The result of the last check; null until one succeeds, and after any failure. */
    private @Nullable String summary;

    /** The report with the server's final vote; null unless the server is fenced. */
    private @Nullable Report vote;

    /** Describes the state that this peer has converted beside the winner; null if there is none. */
    private @Nullable Report prepared;

    private boolean armed;
    private long committed;
    private long nextCheckNanos = System.nanoTime();
    private long nextReadNanos = System.nanoTime();

    private String logged = "";

    Standby(
            ServerConfig config,
            Path zooCfg,
            ZooKeeperSetup setup,
            ReportExchange exchange,
            StatusPort status,
            PortReservation reservation) {
        this.config = config;
        this.zooCfg = zooCfg;
        this.setup = setup;
        this.exchange = exchange;
        this.status = status;
        this.reservation = reservation;
        this.fence = new ZooKeeperFence(setup.logDir());
        this.mirror = new ZooKeeperMirror(setup.dataDir(), setup.logDir());
        this.probe = new ZooKeeperProbe(setup);
        this.readiness = new Readiness(config);
        this.staging = new Staging(config);
    }

    /** Blocks until the operator has stopped ZooKeeper. Returns whether this peer has won the election. */
    boolean run() throws IOException, InterruptedException {
        LOG.info("Take-over: loading ZooKeeper's files, and timing a trial conversion");
        try (probe) {
            while (true) {
                try {
                    Agreement agreement = exchange.publish(fence.stage() == null ? follow() : finalVote());
                    show(agreement);
                    switch (agreement.next()) {
                        case WAIT -> Thread.sleep(POLL_INTERVAL.toMillis());
                        case FENCE -> raiseFence();
                        case INSTALL -> {
                            install(agreement.own());
                            return true;
                        }
                        case PREPARE -> prepare(agreement.own());
                        case JOIN -> {
                            join(agreement);
                            return false;
                        }
                    }
                } catch (IOException failure) {
                    fail(failure);
                    Thread.sleep(RETRY_DELAY.toMillis());
                }
            }
        }
    }

    private Report follow() throws IOException, InterruptedException {
        vote = null;
        prepared = null;
        reservation.release(); // the operator may have removed the fence
        if (summary == null || (isDue(nextCheckNanos) && probe.isRunning())) {
            check();
        } else if (isDue(nextReadNanos)) {
            mirror.catchUp(false);
            nextReadNanos = System.nanoTime() + READ_INTERVAL.toNanos();
        }
        boolean running = probe.isRunning(); // last, because reading the files can take long
        armed |= running;
        return new Report(config.id(), running ? Phase.RUNNING : Phase.STOPPED, armed, Report.NO_VOTE, mirror.zxid());
    }

    private void check() throws IOException, InterruptedException {
        requireUnchangedSetup();
        committed = Math.max(committed, probe.committedZxid());
        mirror.catchUp(false);
        long start = System.nanoTime();
        while (mirror.zxid() < committed) {
            if (summary != null && !probe.isRunning()) {
                committed = 0; // a follower has stopped before logging what the other servers had committed
                return;
            }
            if (isDue(start + LOG_DELAY_MAX.toNanos())) {
                throw new IOException("ZooKeeper has committed transactions that are not in " + setup.logDir()
                        + "; pass the zoo.cfg that it runs with, and on an observer leave syncEnabled on");
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
            mirror.catchUp(false);
        }
        summary = readiness.check(mirror, setup);
        nextCheckNanos = System.nanoTime() + readiness.intervalNanos();
    }

    /** A reconfiguration may have added a server that no peer would fence. */
    private void requireUnchangedSetup() throws IOException {
        ZooKeeperSetup now = ZooKeeperSetup.read(zooCfg, config.id());
        now.requireReplaceableBy(config);
        if (!now.dataDir().equals(setup.dataDir())
                || !now.logDir().equals(setup.logDir())
                || now.observer() != setup.observer()
                || !now.settings().equals(setup.settings())) {
            throw new IOException(zooCfg + " has changed; restart this peer");
        }
        PortReservation.requireNewPortsFree(config, now);
        if (!fence.isWritable()) {
            throw new IOException("this peer's user must be allowed to create " + fence.file()
                    + "; under systemd, also add the directory to ReadWritePaths=");
        }
    }

    private void raiseFence() throws IOException {
        requireUnchangedSetup();
        fence.write(ZooKeeperFence.Stage.FENCED);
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
        return new Report(
                config.id(), Phase.FENCED, armed, setup.observer() ? Report.NO_VOTE : mirror.epoch(), mirror.zxid());
    }

    private void install(Report elected) throws IOException {
        LOG.info(
                "This server has ZooKeeper's last state, at zxid 0x{}. Converting it",
                Long.toHexString(elected.zxid()));
        long digest = staging.write(Readiness.convertWhole(mirror, setup));
        if (fence.stage() == null || !readVote().equals(elected)) {
            throw new IOException("ZooKeeper's files changed during the conversion");
        }
        fence.write(ZooKeeperFence.Stage.SOURCE);
        commit();
        exchange.publish(elected.installed(digest));
    }

    private void prepare(Report own) throws IOException, InterruptedException {
        if (prepared == null) {
            prepared = own.installed(staging.write(Readiness.convertWhole(mirror, setup)));
        } else {
            Thread.sleep(POLL_INTERVAL.toMillis());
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
        String state = agreement.describe() + fence.wayBack();
        String note = vote != null
                ? state
                : state + "; lag " + lagBehind(agreement.newest().zxid()) + ", " + summary;
        status.show(note);
        if (!state.equals(logged)) {
            logged = state;
            LOG.info("Take-over: {}", note);
        }
    }

    private String lagBehind(long newest) {
        return (newest ^ mirror.zxid()) >>> Integer.SIZE == 0
                ? Long.toString(Math.max(0, newest - mirror.zxid()))
                : "an epoch";
    }

    private void fail(IOException failure) {
        summary = null;
        prepared = null;
        vote = null;
        status.show(exchange.publish(Report.of(config.id(), Phase.NOT_READY)).describe() + fence.wayBack());
        String problem = TerminalOutput.escape(Tools.describe(failure)) + fence.wayBack();
        if (!problem.equals(logged)) {
            logged = problem;
            LOG.warn("Take-over: not ready: {}", problem);
        }
    }

    private static boolean isDue(long nanos) {
        return System.nanoTime() - nanos >= 0;
    }
}
