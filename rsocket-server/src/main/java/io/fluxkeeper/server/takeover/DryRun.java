package io.fluxkeeper.server.takeover;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import io.fluxkeeper.server.takeover.Check.Result;
import io.fluxkeeper.server.takeover.Check.Topic;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.takeover.Report.Purpose;
import io.fluxkeeper.server.tool.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rehearses a take-over: makes its checks together with the other peers, and prints them. It has no way to fence a server. */
final class DryRun {
    private static final Logger LOG = LoggerFactory.getLogger(DryRun.class);

    /** How long the operator has to start the other peers. */
    static final Duration START_WAIT_MAX = Duration.ofMinutes(2);

    /** How long a peer that has started may take to check its files. */
    private static final Duration CHECK_WAIT_MAX = Duration.ofMinutes(30);

    private final ServerConfig config;
    private final Path zooCfg;
    private final List<Integer> ports;
    private final Duration startWait;
    private final Checklist checklist = new Checklist();
    private List<Check> checks = List.of();
    private List<Report> reports = List.of();

    DryRun(ServerConfig config, Path zooCfg, List<Integer> ports, Duration startWait) {
        this.config = config;
        this.zooCfg = zooCfg;
        this.ports = ports;
        this.startWait = startWait;
    }

    /** Returns whether every check was made, and none failed. */
    boolean run(TerminalOutput out, boolean json) throws InterruptedException {
        try {
            follow(readSetup());
        } catch (IOException | StartException | ConfigException failure) {
            checklist.put(new Check(Topic.CONFIGURATION, Result.FAIL, Tools.describe(failure)));
            checks = checklist.all();
        } catch (OutOfMemoryError exhausted) {
            // The copy of the tree is garbage by now, so there is room for the report.
            checklist.put(
                    new Check(
                            Topic.HEAP,
                            Result.FAIL,
                            "the heap of " + (MemoryBudgets.ofThisJvm().heap() >> 20)
                                    + " MiB cannot hold ZooKeeper's tree with its values; raise -Xmx to at least ZooKeeper's heap"));
            checks = checklist.all();
        }
        boolean ready = checks.stream().noneMatch(Check::blocks);
        if (json) {
            out.println(toJson(ready).toString());
        } else {
            checks.forEach(check -> out.println(String.format(
                    Locale.ROOT,
                    "%-8s%-15s%s",
                    Check.label(check.result()),
                    Check.label(check.topic()),
                    check.detail())));
            out.println(ready ? "the dry run has passed" : "the dry run has failed");
        }
        return ready;
    }

    private ZooKeeperSetup readSetup() throws IOException {
        ZooKeeperSetup setup = ZooKeeperSetup.read(zooCfg, config.id());
        if (new ZooKeeperFence(setup.logDir()).stage() != null) {
            throw new IOException("ZooKeeper is fenced, so a take-over has already begun; remove --dry-run");
        }
        if (new Staging(config).hasPeerData()) {
            throw new IOException(config.data() + " already has data; a take-over needs an empty data directory");
        }
        TakeOver.requireUsable(config, setup);
        return setup;
    }

    private void follow(ZooKeeperSetup setup) throws IOException, InterruptedException {
        LOG.info(
                "Dry run: loading ZooKeeper's files, and waiting up to {} s for the other peers",
                startWait.toSeconds());
        try (StatusPort status = new StatusPort(config);
                ReportExchange exchange = new ReportExchange(config, ports, Phase.BUSY);
                SourceMonitor monitor = new SourceMonitor(config, zooCfg, setup, exchange, checklist)) {
            status.show("dry run: this peer checks ZooKeeper, and will not take over");
            long start = System.nanoTime();
            Agreement agreement = monitor.poll(Purpose.DRY_RUN);
            while (isIncomplete(agreement.checks(), start)) {
                Thread.sleep(SourceMonitor.POLL_INTERVAL.toMillis());
                agreement = monitor.poll(Purpose.DRY_RUN);
            }
            checks = checklist.all();
            reports = agreement.all();

            long done = System.nanoTime();
            while (isNeeded(monitor.poll(Purpose.DRY_RUN_DONE)) && isWithin(done, startWait)) {
                Thread.sleep(SourceMonitor.POLL_INTERVAL.toMillis());
            }
        }
    }

    private boolean isIncomplete(EnsembleChecks ensemble, long start) {
        return (ensemble.isPending() && isWithin(start, CHECK_WAIT_MAX))
                || (!ensemble.in(Phase.UNREACHABLE).isEmpty() && isWithin(start, startWait));
    }

    /** A peer that left early would make the others report it as unreachable. */
    private static boolean isNeeded(Agreement agreement) {
        return agreement.all().stream().anyMatch(report -> report.findings().purpose() == Purpose.DRY_RUN);
    }

    private static boolean isWithin(long startNanos, Duration time) {
        return System.nanoTime() - startNanos < time.toNanos();
    }

    private ObjectNode toJson(boolean ready) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("peer", config.id().value())
                .put("ready", ready);
        ArrayNode entries = json.putArray("checks");
        checks.forEach(check -> entries.addObject()
                .put("name", Check.label(check.topic()))
                .put("result", Check.label(check.result()))
                .put("detail", check.detail()));
        ArrayNode servers = json.putArray("servers");
        for (Report report : reports) {
            if (report.phase() != Phase.UNREACHABLE) {
                ServerState server = report.server();
                boolean hasEpoch = report.knowsFiles() && report.epoch() != Report.NO_VOTE;
                servers.addObject()
                        .put("id", report.peer().value())
                        .put("mode", Check.label(server.mode()))
                        .put("epoch", hasEpoch ? Long.valueOf(report.epoch()) : null)
                        .put("version", server.version().equals(ServerState.NO_VERSION) ? null : server.version())
                        .put("connections", server.connections() < 0 ? null : Long.valueOf(server.connections()))
                        .put("watches", server.watches() < 0 ? null : Long.valueOf(server.watches()));
            }
        }
        return json;
    }
}
