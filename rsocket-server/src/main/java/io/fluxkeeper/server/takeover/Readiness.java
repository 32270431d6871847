package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.SplitDirectories;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.MirroredState;
import io.fluxkeeper.server.migration.ZooKeeperMirror;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that a state can be taken over, and measures the pause with a trial conversion. */
final class Readiness {
    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);
    private static final int SHOWN_MAX = 20;

    /** An allowance for the election, and for ZooKeeper's client, which sleeps for up to 2 s between attempts. */
    private static final Duration RECONNECT_TIME = Duration.ofMillis(2_500);

    /** The trial is repeated when the tree has grown by this factor. */
    private static final double GROWTH_MAX = 1.25;

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(5);

    /** A check delays a take-over that begins meanwhile, so the next one waits this many times as long as a conversion. */
    private static final int SPACING = 30;

    private final ServerConfig config;
    private final Staging staging;
    private List<String> warnings = List.of();
    private long trialBytes;
    private long nextCheckNanos = System.nanoTime();
    private Duration writeAndLoad = Duration.ZERO;

    Readiness(ServerConfig config) {
        this.config = config;
        this.staging = new Staging(config);
    }

    /** Converts the mirror's state, or fails if a part of it would be left out. */
    static MirroredState convertWhole(ZooKeeperMirror mirror, ZooKeeperSetup setup) throws IOException {
        MirroredState state = mirror.convert(setup.settings());
        if (!state.refusals().isEmpty()) {
            throw new IOException("delete or change in ZooKeeper what cannot be taken over: "
                    + state.refusals().stream().limit(SHOWN_MAX).collect(Collectors.joining("; ")));
        }
        return state;
    }

    /**
     * Returns a summary that names no znode, and logs new warnings.
     *
     * @throws IOException if a take-over would fail
     */
    String check(ZooKeeperMirror mirror, ZooKeeperSetup setup) throws IOException {
        long start = System.nanoTime();
        MirroredState state = convertWhole(mirror, setup);
        Duration conversion = Duration.ofNanos(System.nanoTime() - start);
        long bytes = state.heapBytes();
        requireRoom(bytes);
        if (bytes > trialBytes * GROWTH_MAX) {
            if (trialBytes == 0) {
                trial(state); // the first run loads and compiles the code
            }
            writeAndLoad = trial(state);
            trialBytes = bytes;
        }
        // A peer whose server is behind writes and loads the state only after the winner has.
        long pause = conversion
                .plus(writeAndLoad.multipliedBy(config.isAlone() ? 1 : 2))
                .plus(RECONNECT_TIME)
                .toMillis();
        IntSummaryStatistics timeouts = state.timeouts();
        List<String> found = new ArrayList<>(setup.warnings());
        if (pause >= timeouts.getMin()) {
            found.add("the pause may exceed a session's timeout, after which some clients give up their session");
        }
        found.addAll(state.warnings(config.zooKeeperRequestBytesMax()));
        found.stream()
                .limit(SHOWN_MAX)
                .filter(warning -> !warnings.contains(warning))
                .forEach(warning -> LOG.warn("Take-over: {}", TerminalOutput.escape(warning)));
        warnings = found;
        nextCheckNanos = System.nanoTime() + Math.max(INTERVAL_MIN.toNanos(), conversion.toNanos() * SPACING);
        return state.znodes() + " znodes, " + timeouts.getCount() + " sessions, "
                + (state.hasDigest() ? "digest matches" : "no digest logged")
                + ", expected pause " + seconds(pause)
                + (timeouts.getCount() == 0 ? "" : ", shortest session timeout " + seconds(timeouts.getMin()))
                + (found.isEmpty() ? "" : ", warnings in the log: " + found.size());
    }

    boolean isCheckDue() {
        return System.nanoTime() - nextCheckNanos >= 0;
    }

    private void requireRoom(long treeBytes) throws IOException {
        long limit = config.replica().treeBytesMax();
        if (limit > 0 && treeBytes >= limit) {
            throw new IOException("the tree takes " + treeBytes + " bytes, but replica.treeBytesMax is " + limit
                    + "; give every peer a larger heap (-Xmx)");
        }
        if (SplitDirectories.of(new DiskFiles(config.data()), config.journalDirectory())
                        .freeBytes()
                < config.journal().freeBytesMin() + treeBytes) {
            throw new IOException("free disk space would fall below journal.freeBytesMin");
        }
    }

    private Duration trial(MirroredState state) throws IOException {
        long start = System.nanoTime();
        try {
            staging.write(state);
            staging.load();
            return Duration.ofNanos(System.nanoTime() - start);
        } finally {
            staging.discard();
        }
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1_000.0);
    }
}
