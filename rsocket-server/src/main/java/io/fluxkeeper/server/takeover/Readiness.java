package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.SplitDirectories;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.MirroredState;
import io.fluxkeeper.server.migration.ZooKeeperMirror;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import io.fluxkeeper.server.takeover.Check.Result;
import io.fluxkeeper.server.takeover.Check.Topic;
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

    /** @param text names no znode */
    record Summary(String text, Capacity.Tree tree, long diskBytes) {}

    private final ServerConfig config;
    private final Checklist checklist;
    private final Staging staging;
    private List<String> warnings = List.of();
    private long trialBytes;
    private Duration conversion = Duration.ZERO;
    private Duration writeAndLoad = Duration.ZERO;

    Readiness(ServerConfig config, Checklist checklist) {
        this.checklist = checklist;
        this.config = config;
        this.staging = new Staging(config);
    }

    /** Fails if a part of the state would be left out. */
    static MirroredState requireWhole(MirroredState state) throws IOException {
        if (!state.refusals().isEmpty()) {
            throw new IOException("delete or change in ZooKeeper what cannot be taken over: "
                    + state.refusals().stream().limit(SHOWN_MAX).collect(Collectors.joining("; ")));
        }
        return state;
    }

    /**
     * Checks the mirror's state, and logs new warnings.
     *
     * @param withTrial whether to write and load the state if it has grown
     * @throws IOException if a take-over would fail
     */
    Summary check(ZooKeeperMirror mirror, ZooKeeperSetup setup, boolean withTrial)
            throws IOException, InterruptedException {
        checklist.run(Topic.ZNODES, () -> {
            MirroredState whole = requireWhole(mirror.convert(setup.settings()));
            return whole.znodes() + " znodes can be taken over, " + describeDigest(whole);
        });
        MirroredState state = mirror.convert(setup.settings());
        conversion = state.conversionTime();
        long heapBytes = state.heapBytes();
        long bytes = heapBytes + state.blobBytes();
        checklist.run(Topic.HEAP, () -> checkHeap(heapBytes));
        checklist.run(Topic.DISK, () -> {
            String needed = checkDisk(bytes);
            if (withTrial && bytes > trialBytes * GROWTH_MAX) {
                if (trialBytes == 0) {
                    trial(state); // the first run loads and compiles the code
                }
                writeAndLoad = trial(state);
                trialBytes = bytes;
            }
            return needed;
        });
        IntSummaryStatistics timeouts = state.timeouts();
        List<String> found = new ArrayList<>(setup.warnings());
        found.addAll(state.warnings(config.zooKeeperRequestBytesMax()));
        noteDifferences(found.stream().limit(SHOWN_MAX).toList());
        return new Summary(
                state.znodes() + " znodes, " + timeouts.getCount() + " sessions, " + describeDigest(state) + ", "
                        + checkPause(timeouts),
                new Capacity.Tree((int) timeouts.getCount(), state.meanPathLength(), heapBytes),
                bytes);
    }

    /**
     * Whether a state that has passed {@link #check} is sure to pass again. This looks only at the znodes that have changed
     * since, and counts them as new ones, so only a full check can tell that the state fails.
     */
    boolean stillPasses(ZooKeeperMirror mirror, Summary last) throws IOException {
        MirroredState changes = mirror.convertChanges();
        return changes != null
                && changes.refusals().isEmpty()
                && fitsHeap(last.tree().heapBytes() + changes.heapBytes())
                && fitsDisk(last.diskBytes() + changes.heapBytes() + changes.blobBytes());
    }

    private boolean fitsHeap(long treeBytes) {
        return config.replica().treeBytesMax() <= 0
                || treeBytes < config.replica().treeBytesMax();
    }

    private boolean fitsDisk(long diskBytes) throws IOException {
        return SplitDirectories.of(new DiskFiles(config.data()), config.journalDirectory())
                        .freeBytes()
                >= config.journal().freeBytesMin() + diskBytes;
    }

    private static String describeDigest(MirroredState state) {
        return state.hasDigest() ? "digest matches" : "no digest logged";
    }

    private String checkPause(IntSummaryStatistics timeouts) {
        long pause = conversion.plus(writeAndLoad).plus(RECONNECT_TIME).toMillis();
        // A peer whose server is behind writes and loads the state only after the winner has.
        long longestPause = config.isAlone() ? pause : pause + writeAndLoad.toMillis();
        String text = "expected pause " + seconds(pause)
                + (config.isAlone() ? "" : " (" + seconds(longestPause) + " with a snapshot transfer)")
                + (timeouts.getCount() == 0 ? "" : ", shortest session timeout " + seconds(timeouts.getMin()));
        checklist.putAndLog(
                longestPause < timeouts.getMin()
                        ? new Check(Topic.PAUSE, Result.PASS, text)
                        : new Check(
                                Topic.PAUSE,
                                Result.WARN,
                                text
                                        + "; the pause may exceed a session's timeout, after which some clients give up their session"));
        return text;
    }

    private void noteDifferences(List<String> found) {
        found.stream()
                .filter(warning -> !warnings.contains(warning))
                .forEach(warning -> LOG.warn("Take-over: {}", TerminalOutput.escape(warning)));
        warnings = found;
        checklist.put(
                found.isEmpty()
                        ? new Check(Topic.DIFFERENCES, Result.PASS, "no setting or znode will behave differently")
                        : new Check(Topic.DIFFERENCES, Result.WARN, String.join(". ", found)));
    }

    /** How long to wait before the next check. */
    long intervalNanos() {
        return Math.max(INTERVAL_MIN.toNanos(), conversion.toNanos() * SPACING);
    }

    private String checkHeap(long treeBytes) throws IOException {
        long limit = config.replica().treeBytesMax();
        String taken = "the tree takes " + treeBytes + " bytes";
        if (!fitsHeap(treeBytes)) {
            throw new IOException(taken + ", but replica.treeBytesMax is " + limit + "; unless you have set that key, "
                    + Capacity.heapAdvice(heap -> heap.tree() > treeBytes));
        }
        return limit > 0 ? taken + " of " + limit : taken;
    }

    private String checkDisk(long diskBytes) throws IOException {
        String needed =
                "the state needs about " + ((diskBytes >> 20) + 1) + " MiB of disk space above journal.freeBytesMin";
        if (!fitsDisk(diskBytes)) {
            throw new IOException(needed + "; free some space");
        }
        return needed;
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
