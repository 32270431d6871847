package io.fluxkeeper.samples.benchmark;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Samples an ensemble's background work, and takes its backups. */
final class BackgroundWork implements AutoCloseable {
    private static final Duration BACKUP_OVERRUN_MAX = Duration.ofMinutes(2);

    private final List<ServerProbe> probes;
    private final List<ActivityLog> logs = new ArrayList<>();

    /** One thread samples, while the other reads a backup. */
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);

    @SuppressWarnings("FutureReturnValueIgnored") // a log counts its failed samples
    BackgroundWork(List<ServerProbe> probes, Duration period) {
        this.probes = probes;
        for (ServerProbe probe : probes) {
            ActivityLog log = new ActivityLog(logs.size(), System.currentTimeMillis());
            // The samples are staggered, so that they do not delay a quorum.
            threads.scheduleWithFixedDelay(
                    () -> log.sample(probe),
                    period.toMillis() * logs.size() / probes.size(),
                    period.toMillis(),
                    TimeUnit.MILLISECONDS);
            logs.add(log);
        }
    }

    /** The time until the first server has a scrubber pass due or running. */
    Duration untilScrubbing(Duration interval) {
        long due = logs.stream()
                .mapToLong(log -> log.nextPassMillis(interval))
                .min()
                .orElse(0);
        return Duration.ofMillis(Math.max(0, due - System.currentTimeMillis()));
    }

    /** Returns each server's work since the last call. */
    List<ActivityLog.Summary> drain() {
        for (int i = 0; i < logs.size(); i++) {
            logs.get(i).sample(probes.get(i));
        }
        return logs.stream().map(ActivityLog::drain).toList();
    }

    Future<Activity> scheduleBackup(int server, Duration delay) {
        return threads.schedule(
                () -> {
                    long began = System.currentTimeMillis();
                    probes.get(server).backUp();
                    return new Activity(Activity.Kind.BACKUP, server, began, System.currentTimeMillis(), 1);
                },
                delay.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Waits for a backup, and reports a failure without ending the run. */
    static Optional<Activity> awaitBackup(Future<Activity> backup, Consumer<String> report)
            throws InterruptedException {
        try {
            return Optional.of(backup.get(BACKUP_OVERRUN_MAX.toSeconds(), TimeUnit.SECONDS));
        } catch (ExecutionException failed) {
            report.accept("the backup failed: " + failed.getCause());
        } catch (TimeoutException late) {
            report.accept("the backup still runs " + BACKUP_OVERRUN_MAX.toSeconds() + " s after the window");
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
