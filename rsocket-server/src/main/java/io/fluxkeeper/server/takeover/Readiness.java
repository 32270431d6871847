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
    private Duration conversion = Duration.ZERO;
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
        if (conversion.isZero()) {
            convertWhole(mirror, setup); // the first run loads and compiles the code
        }
        long start = System.nanoTime();
        MirroredState state = convertWhole(mirror, setup);
        conversion = Duration.ofNanos(System.nanoTime() - start);
        long heapBytes = state.heapBytes();
        long bytes = heapBytes + state.blobBytes();
        requireRoom(heapBytes, bytes);
        if (bytes > trialBytes * GROWTH_MAX) {
            if (trialBytes == 0) {
                trial(state); // a warm-up too
            }
            writeAndLoad = trial(state);
            trialBytes = bytes;
        }
        long pause = conversion.plus(writeAndLoad).plus(RECONNECT_TIME).toMillis();
        // A peer whose server is behind writes and loads the state only after the winner has.
        long longestPause = config.isAlone() ? pause : pause + writeAndLoad.toMillis();
        IntSummaryStatistics timeouts = state.timeouts();
        List<String> found = new ArrayList<>(setup.warnings());
        if (longestPause >= timeouts.getMin()) {
            found.add("the pause may exceed a session's timeout, after which some clients give up their session");
        }
        found.addAll(state.warnings(config.zooKeeperRequestBytesMax()));
        found.stream()
                .limit(SHOWN_MAX)
                .filter(warning -> !warnings.contains(warning))
                .forEach(warning -> LOG.warn("Take-over: {}", TerminalOutput.escape(warning)));
        warnings = found;
        return state.znodes() + " znodes, " + timeouts.getCount() + " sessions, "
                + (state.hasDigest() ? "digest matches" : "no digest logged")
                + ", expected pause " + seconds(pause)
                + (config.isAlone() ? "" : " (" + seconds(longestPause) + " with a snapshot transfer)")
                + (timeouts.getCount() == 0 ? "" : ", shortest session timeout " + seconds(timeouts.getMin()))
                + (found.isEmpty() ? "" : ", warnings in the log: " + found.size());
    }

    /** How long to wait before the next check. */
    long intervalNanos() {
        return Math.max(INTERVAL_MIN.toNanos(), conversion.toNanos() * SPACING);
    }

    private void requireRoom(long treeBytes, long diskBytes) throws IOException {
        long limit = config.replica().treeBytesMax();
        if (limit > 0 && treeBytes >= limit) {
            throw new IOException("the tree takes " + treeBytes + " bytes, but replica.treeBytesMax is " + limit
                    + "; give every peer a larger heap (-Xmx)");
        }
        if (SplitDirectories.of(new DiskFiles(config.data()), config.journalDirectory())
                        .freeBytes()
                < config.journal().freeBytesMin() + diskBytes) {
            throw new IOException("the state needs about " + ((diskBytes >> 20) + 1)
                    + " MiB of disk space above journal.freeBytesMin; free some space");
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
