package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Answer;
import io.fluxkeeper.samples.benchmark.SteadyState.Check;
import io.fluxkeeper.samples.benchmark.TailResult.Figure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** One service that {@link Tail} has started, with its load generator. */
final class TailRun {
    private static final double MEGABYTE = 1 << 20;
    private static final int EXTRA_WARMUPS_MAX = 8;

    private final EnsembleLauncher.Running ensemble;
    private final LoadChild load;
    private final BackgroundWork background;
    private final Settings settings;
    private final Consumer<String> report;
    private final SteadyState steadyState;
    private final Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    private final Map<Check, Boolean> checks = new EnumMap<>(Check.class);

    /** Whether the state files were level during the latest load. */
    private boolean level;

    /** @param scrubInterval the scrubber's pause; zero if the window does not wait for a pass */
    record Settings(
            int keys, int sets, int gets, int fillSeconds, int warmupSeconds, int seconds, Duration scrubInterval) {}

    /** Creates the tree. */
    TailRun(
            EnsembleLauncher.Running ensemble,
            LoadChild load,
            BackgroundWork background,
            Settings settings,
            Consumer<String> report)
            throws IOException {
        this.ensemble = ensemble;
        this.load = load;
        this.background = background;
        this.settings = settings;
        this.report = report;
        put(
                Figure.CREATION,
                Long.parseLong(load.send(String.join(",", ensemble.addresses()) + " " + settings.keys)) / 1e9);
        steadyState = new SteadyState(ensemble.probes());
    }

    /** Sends the burst that fills the logs. */
    void fill() throws IOException {
        long began = System.nanoTime();
        int percent = Integer.parseInt(load.send(Integer.toString(settings.fillSeconds)));
        put(Figure.BURST, (System.nanoTime() - began) / 1e9);
        checks.put(Check.BURST, percent == 100);
        report.accept("sent " + percent + " % of the burst");
    }

    /** Runs the load, and goes on while the state files grow or the next scrubber pass is far off. */
    void warmUp() throws IOException {
        steadyState.sampleFiles(0);
        level = runAndSampleFiles(settings.warmupSeconds);
        if (steadyState.applies()) {
            int extra = checks.getOrDefault(Check.BURST, false) ? EXTRA_WARMUPS_MAX : 0;
            long passDue = System.nanoTime()
                    + background.untilScrubbing(settings.scrubInterval).toNanos();
            boolean awaitsPass = secondsUntil(passDue) > 0;
            // Waiting for the state files must not push the start of a pass out of the window.
            while (!level && extra-- > 0 && (!awaitsPass || secondsUntil(passDue) > 2L * settings.warmupSeconds)) {
                level = runAndSampleFiles(settings.warmupSeconds);
            }
            int wait = secondsUntil(passDue) - settings.seconds / 4;
            if (wait > 0) {
                report.accept("warming up for another " + wait + " s, until a scrubber pass is near");
                // The files may level off during the wait, so only its end counts.
                int end = Math.min(wait, settings.warmupSeconds);
                runAndSampleFiles(wait - end);
                level = runAndSampleFiles(end);
            }
        }
        put(Figure.EARLIER_PAUSE, longestPause(drainGcLogs()));
    }

    private static int secondsUntil(long nanos) {
        return (int) TimeUnit.NANOSECONDS.toSeconds(nanos - System.nanoTime());
    }

    private boolean runAndSampleFiles(int seconds) throws IOException {
        if (seconds > 0) {
            run(seconds);
        }
        return steadyState.sampleFiles(seconds);
    }

    private String run(int seconds) throws IOException {
        return load.send(settings.sets + " " + settings.gets + " " + seconds);
    }

    TailResult measure() throws IOException, InterruptedException {
        checks.putAll(steadyState.checkLogs());
        int follower = ServerModes.isLeader(ensemble.addresses().get(0)) ? 1 : 0;
        background.drain();
        drainGcLogs();
        Usage before = usage();
        Future<Activity> scheduled = background.scheduleBackup(
                follower, Duration.ofSeconds(settings.seconds).dividedBy(2));
        String[] answers = run(settings.seconds).split(TailLoad.SEPARATOR, -1);
        recordUsage(before, usage());
        boolean wasLevel = level;
        level = steadyState.sampleFiles(settings.seconds);
        if (steadyState.applies()) {
            checks.put(Check.STATE_FILE, wasLevel && level);
        }
        List<Activity> activities = new ArrayList<>(recordCollections());
        activities.addAll(recordBackgroundWork());

        LatencySeries sets = LatencySeries.parse(answers[2]);
        Optional<Activity> backup = BackgroundWork.awaitBackup(scheduled, report);
        backup.ifPresent(activities::add);
        put(Figure.BACKUP, backup.map(done -> done.millis() / 1e3).orElse(-1.0));
        checks.put(Check.BACKUP, backup.isPresent() && backup.get().toMillis() <= sets.endMillis());
        return new TailResult(
                Answer.parse(answers[0]).latencies(),
                Answer.parse(answers[1]).latencies(),
                Map.copyOf(figures),
                Map.copyOf(checks),
                new TailResult.Timeline(sets, LatencySeries.parse(answers[3]), activities));
    }

    private record Usage(long cpuMicros, long writtenBytes, long callBytes, long diskBytes, long stateFileBytes) {}

    private Usage usage() {
        ServerProbe first = ensemble.probes().get(0);
        return new Usage(
                ResourceUsage.cpuMicros(ensemble.handles()),
                ResourceUsage.writtenBytes(ensemble.handles()),
                ResourceUsage.writeCallBytes(ensemble.handles()),
                DiskCounter.writtenBytes(first.directory()),
                steadyState.applies() ? first.fileBytes("state-") : -1);
    }

    private void recordUsage(Usage before, Usage after) {
        put(Figure.CPU, (after.cpuMicros - before.cpuMicros) / 1e6 / settings.seconds);
        put(Figure.WRITTEN, before.writtenBytes < 0 ? -1 : (after.writtenBytes - before.writtenBytes) / MEGABYTE);
        put(Figure.WRITE_CALLS, before.callBytes < 0 ? -1 : (after.callBytes - before.callBytes) / MEGABYTE);
        put(Figure.DISK, before.diskBytes < 0 ? -1 : (after.diskBytes - before.diskBytes) / MEGABYTE);
        put(Figure.STATE_BEFORE, before.stateFileBytes / MEGABYTE);
        put(Figure.STATE_AFTER, after.stateFileBytes / MEGABYTE);
        put(Figure.DIRECTORY, ensemble.probes().get(0).fileBytes("") / MEGABYTE);
        put(Figure.PEAK_MEMORY, (double)
                ResourceUsage.peakMegabytes(ensemble.handles().get(0).pid()));
        put(
                Figure.MEMORY,
                ensemble.handles().stream()
                        .mapToLong(ResourceUsage::residentMegabytes)
                        .average()
                        .orElse(-1));
    }

    private List<Activity> recordCollections() throws IOException {
        List<GcLog.Summary> logs = drainGcLogs();
        List<Activity> pauses = IntStream.range(0, logs.size())
                .boxed()
                .flatMap(server -> logs.get(server).pauses().stream().map(pause -> pause.at(server)))
                .toList();
        put(Figure.PAUSE, longestPause(logs));
        put(
                Figure.ALLOCATED,
                logs.stream().mapToDouble(GcLog.Summary::allocatedMegabytes).sum());
        put(Figure.FULL_COLLECTIONS, (double) pauses.stream()
                .filter(pause -> pause.kind() == Activity.Kind.FULL_GC)
                .count());
        return pauses;
    }

    private List<Activity> recordBackgroundWork() {
        List<ActivityLog.Summary> servers = background.drain();
        if (steadyState.applies()) {
            long millis = servers.stream()
                    .flatMap(server -> server.activities().stream())
                    .filter(work -> work.kind() == Activity.Kind.SCRUBBER)
                    .mapToLong(Activity::millis)
                    .sum();
            put(Figure.SCRUBBING, millis / 1e3 / servers.size());
            checks.put(Check.PASS_BEGAN, servers.stream().allMatch(server -> server.passesBegun() > 0));
            checks.put(Check.PASS_ENDED, servers.stream().allMatch(server -> server.passesEnded() > 0));
        }
        int missed =
                servers.stream().mapToInt(ActivityLog.Summary::missedSamples).sum();
        if (missed > 0) {
            report.accept(missed + " requests for metrics failed, so background work may have been missed");
        }
        return servers.stream().flatMap(server -> server.activities().stream()).toList();
    }

    private void put(Figure figure, double value) {
        figures.put(figure, value);
    }

    private List<GcLog.Summary> drainGcLogs() throws IOException {
        List<GcLog.Summary> logs = new ArrayList<>();
        for (GcLog log : ensemble.pauses()) {
            logs.add(log.drain());
        }
        return logs;
    }

    private static double longestPause(List<GcLog.Summary> logs) {
        return logs.stream()
                .flatMap(log -> log.pauses().stream())
                .mapToDouble(GcLog.Pause::millis)
                .max()
                .orElse(0);
    }
}
