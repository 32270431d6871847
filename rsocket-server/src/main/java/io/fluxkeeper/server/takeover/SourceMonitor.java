package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.front.FileLimit;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.migration.ZooKeeperMirror;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import io.fluxkeeper.server.takeover.Check.Result;
import io.fluxkeeper.server.takeover.Check.Topic;
import io.fluxkeeper.server.takeover.Report.Findings;
import io.fluxkeeper.server.takeover.Report.Fit;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.takeover.Report.Purpose;
import io.fluxkeeper.server.takeover.Report.Verdict;
import io.fluxkeeper.server.tool.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the local ZooKeeper server until it is fenced, and judges whether it can be taken over. It changes none of its files. */
final class SourceMonitor implements AutoCloseable {
    static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(SourceMonitor.class);
    private static final Duration READ_INTERVAL = Duration.ofMillis(200);

    /** How long a follower's log may trail the transactions that it has committed. */
    private static final Duration LOG_DELAY_MAX = Duration.ofSeconds(2);

    private final ServerConfig config;
    private final Path zooCfg;
    private final ZooKeeperSetup setup;
    private final ReportExchange exchange;
    private final ZooKeeperMirror mirror;
    private final ZooKeeperProbe probe;
    private final Checklist checklist;
    private final Readiness readiness;
    private final Capacity capacity;

    /** The result of the last check of the files; null until one succeeds, and after any failure. */
    private Readiness.@Nullable Summary summary;

    /** Whether the files have passed the checks since the server stopped. */
    private boolean checkedAfterStop;

    /** Whether the files have ever held all that the server had committed, which shows that they are its files. */
    private boolean matched;

    private long epoch;
    private Verdict verdict = Verdict.NONE;
    private Fit fit = Fit.PENDING;
    private ServingQuorum quorum = ServingQuorum.NONE;
    private long nextCheckNanos = System.nanoTime();
    private long nextReadNanos = System.nanoTime();
    private String loggedFailure = "";

    SourceMonitor(
            ServerConfig config, Path zooCfg, ZooKeeperSetup setup, ReportExchange exchange, Checklist checklist) {
        this.config = config;
        this.zooCfg = zooCfg;
        this.setup = setup;
        this.exchange = exchange;
        this.checklist = checklist;
        this.mirror = new ZooKeeperMirror(setup.dataDir(), setup.logDir());
        this.probe = new ZooKeeperProbe(setup, config.tls());
        this.readiness = new Readiness(config, checklist);
        this.capacity = new Capacity(config, MemoryBudgets.ofThisJvm(), FileLimit.ofThisProcess());
    }

    ZooKeeperMirror mirror() {
        return mirror;
    }

    /** Looks at the server, publishes this peer's report, and judges it together with those of the others. */
    Agreement poll(Purpose purpose) throws InterruptedException {
        Phase phase;
        try {
            phase = follow();
        } catch (IOException failure) {
            fail(failure);
            phase = Phase.NOT_READY;
        }
        Agreement agreement = exchange.publish(new Report(
                config.id(),
                phase,
                setup.observer() ? Report.NO_VOTE : epoch,
                mirror.zxid(),
                0,
                probe.state(),
                new Findings(verdict, fit, quorum, purpose)));
        judge(agreement.checks(), purpose);
        return agreement;
    }

    private Phase follow() throws IOException, InterruptedException {
        boolean running = probe.refresh();
        checkedAfterStop &= !running;
        if (summary == null && !isDue(nextCheckNanos)) {
            return Phase.NOT_READY;
        }
        if (summary == null || (running ? isDue(nextCheckNanos) : !checkedAfterStop)) {
            check(running);
        } else if (isDue(nextReadNanos)) {
            checklist.run(Topic.FILES, this::read);
            nextReadNanos = System.nanoTime() + READ_INTERVAL.toNanos();
        }
        // Probe again, because reading the files can take long.
        checkedAfterStop &= !running && !probe.isRunning();
        return checkedAfterStop ? Phase.STOPPED : running ? Phase.RUNNING : Phase.BUSY;
    }

    private String read() throws IOException {
        mirror.catchUp(false);
        epoch = mirror.epoch();
        return "the files in " + setup.logDir() + " are intact up to zxid 0x" + Long.toHexString(mirror.zxid());
    }

    /** Makes every check that the take-over makes behind the fence. */
    private void check(boolean running) throws IOException, InterruptedException {
        checklist.run(Topic.CONFIGURATION, () -> {
            requireUnchangedSetup();
            return "the peer's configuration matches " + zooCfg;
        });
        checklist.run(Topic.FILES, () -> {
            awaitCommitted();
            mirror.requireIntactEnd();
            return read();
        });
        // Clients may be waiting, so do no more than is necessary.
        boolean mayBePaused = !running && verdict == Verdict.READY;
        if (summary == null || !mayBePaused || !readiness.stillPasses(mirror, summary)) {
            summary = readiness.check(mirror, setup, !mayBePaused);
        }
        checkedAfterStop = !running;
        loggedFailure = "";
        nextCheckNanos = System.nanoTime() + readiness.intervalNanos();
    }

    private void awaitCommitted() throws IOException, InterruptedException {
        long committed = probe.committedZxid();
        read();
        long start = System.nanoTime();
        while (mirror.zxid() < committed) {
            if (matched && !probe.isRunning()) {
                return; // a follower has stopped before logging what the other servers had committed
            }
            if (isDue(start + LOG_DELAY_MAX.toNanos())) {
                mirror.requireIntactEnd();
                throw new IOException("ZooKeeper has committed transactions that are not in " + setup.logDir()
                        + "; pass the zoo.cfg that it runs with, and on an observer leave syncEnabled on");
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
            read();
        }
        matched = true;
    }

    /** A reconfiguration may have added a server that no peer would fence. */
    void requireUnchangedSetup() throws IOException {
        for (Path directory : mirror.directories()) {
            if (Files.notExists(directory)) {
                throw new IOException(directory
                        + " does not exist; put it back if the server had data, start ZooKeeper if it is new,"
                        + " or if the take-over is over, remove --take-over");
            }
        }
        ZooKeeperSetup now = ZooKeeperSetup.read(zooCfg, config.id());
        now.requireReplaceableBy(config);
        if (!now.dataDir().equals(setup.dataDir())
                || !now.logDir().equals(setup.logDir())
                || now.observer() != setup.observer()
                || !now.settings().equals(setup.settings())) {
            throw new IOException(zooCfg + " has changed; restart this peer");
        }
        PortReservation.requireNewPortsFree(config, now);
        ZooKeeperFence fence = new ZooKeeperFence(setup.logDir());
        if (!fence.isWritable()) {
            throw new IOException("this peer's user must be allowed to create " + fence.file()
                    + "; under systemd, also add the directory to ReadWritePaths=");
        }
    }

    private void judge(EnsembleChecks ensemble, Purpose purpose) {
        ServingQuorum serving = ensemble.servingQuorum();
        quorum = serving.voters().isEmpty() ? quorum : serving;
        ensemble.checks().forEach(checklist::put);
        verdict = purpose == Purpose.TAKE_OVER ? ensemble.verdictOr(verdict) : Verdict.NONE;
        if (summary != null && ensemble.showsLoad()) {
            List<Check> load = new ArrayList<>(capacity.check(summary.tree(), ensemble.serving()));
            load.add(ensemble.version());
            load.forEach(checklist::putAndLog);
            fit = load.stream().anyMatch(Check::failed)
                    ? Fit.TOO_SMALL
                    : load.stream().anyMatch(Check::blocks) ? Fit.UNKNOWN : Fit.FITS;
        }
    }

    /** Logs the failure, and has the files checked again after a delay. */
    void fail(IOException failure) {
        summary = null;
        checkedAfterStop = false;
        nextCheckNanos = System.nanoTime() + RETRY_DELAY.toNanos();
        String problem = TerminalOutput.escape(Tools.describe(failure)) + new ZooKeeperFence(setup.logDir()).wayBack();
        if (!problem.equals(loggedFailure)) {
            loggedFailure = problem;
            LOG.warn("Take-over: not ready: {}", problem);
        }
    }

    /** Returns the figures to append to the state of the take-over. They name no znode. */
    String figures(Agreement agreement) {
        if (summary == null) {
            return "";
        }
        long newest = agreement.newest().zxid();
        String lag = (newest ^ mirror.zxid()) >>> Integer.SIZE == 0
                ? Long.toString(Math.max(0, newest - mirror.zxid()))
                : "an epoch";
        List<String> unknown = checklist.topicsWith(Result.UNKNOWN);
        List<String> warned = checklist.topicsWith(Result.WARN);
        return "; lag " + lag + ", " + summary.text()
                + (unknown.isEmpty() ? "" : ", not checked: " + unknown)
                + (warned.isEmpty() ? "" : ", warnings in the log: " + warned);
    }

    private static boolean isDue(long nanos) {
        return System.nanoTime() - nanos >= 0;
    }

    @Override
    public void close() throws IOException {
        probe.close();
    }
}
