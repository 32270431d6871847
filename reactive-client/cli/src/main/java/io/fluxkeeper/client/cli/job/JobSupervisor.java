package io.fluxkeeper.client.cli.job;

import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.link.process.Signals;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/** Runs one job under a lock, passes signals on to it, and returns when all of it has ended. */
public final class JobSupervisor {
    /** The signals that ask the job to end, with the exit codes that shells report for them. */
    private static final Map<String, Integer> STOP_SIGNALS = Map.of("INT", Interruption.EXIT_CODE, "TERM", 143);

    private static final List<String> SIGNALS = List.of("INT", "TERM", "HUP", "USR1", "USR2", "ALRM");
    private static final String WAKE_UP = "";
    private static final int EVENTS_MAX = 64;
    private static final int SIGNAL_EXIT_BASE = 128;
    private static final Duration SCAN_INTERVAL = Duration.ofSeconds(1);
    private static final int NAMED_PROCESSES_MAX = 5;
    private static final long NEVER = Long.MAX_VALUE;

    /** A second Ctrl-C within this time starts the grace period. */
    private static final Duration REPEAT_WINDOW = Duration.ofSeconds(2);

    /** An application that calls the command line as a library keeps its signals and its orphans. */
    private static volatile boolean ownsProcess;

    /**
     * How a job ends.
     *
     * @param grace the time between a request to stop and SIGKILL, while the lock is held
     * @param leavesBackground whether the program's regular exit ends the job
     */
    public record Rules(Duration grace, boolean leavesBackground) {}

    /**
     * How a job has ended.
     *
     * @param lost whether the lock was lost while the job ran
     * @param stopped whether a signal has asked this process to end
     */
    public record Ending(int exitCode, boolean lost, boolean stopped) {}

    private final Rules rules;
    private final Lease lease;
    private final Supplier<Duration> sessionLeft;
    private final Consumer<String> notices;
    private final BlockingQueue<String> events = new ArrayBlockingQueue<>(EVENTS_MAX);
    private final Set<String> noticed = new HashSet<>();
    private final long startNanos = System.nanoTime();

    private @Nullable Watchdog watchdog;
    private @Nullable GroupWitness witness;
    private @Nullable Integer stopCode;
    private boolean terminated;
    private boolean interrupted;
    private volatile boolean leaseOver;

    // These times are measured by elapsed().
    private long scannedAt;
    private long insistsUntil;
    private long exitedAt = NEVER;
    private long killAt = NEVER;

    /** @param sessionLeft the time until another client could acquire the lock */
    public JobSupervisor(Rules rules, Lease lease, Supplier<Duration> sessionLeft, Consumer<String> notices) {
        this.rules = rules;
        this.lease = lease;
        this.sessionLeft = sessionLeft;
        this.notices = notices;
    }

    /** Allows supervisors to handle this JVM's signals and to adopt its orphaned descendants. */
    public static void claimProcess() {
        ownsProcess = true;
    }

    /**
     * Runs the job to its end. An interrupt counts as SIGTERM, and is thrown once the job has ended.
     *
     * @param lossGraceMax the longest time between the loss of the lock and SIGKILL
     * @throws IOException if the program cannot be started
     */
    public Ending run(ProcessBuilder program, Duration lossGraceMax) throws IOException, InterruptedException {
        Subreaper subreaper = ownsProcess ? Subreaper.become() : null;
        String marker = Job.newMarker();
        List<Runnable> restore = SIGNALS.stream()
                .filter(signal -> ownsProcess)
                .map(signal -> Signals.handle(signal, () -> events.offer(signal)))
                .toList();
        Disposable watching = lease.over().subscribe(null, null, () -> leaseOver = true);
        try (GroupWitness group = new GroupWitness(ownsProcess ? SIGNALS : List.of());
                Watchdog guard = startWatchdog(marker)) {
            witness = group;
            watchdog = guard;
            if (isLost()) {
                return new Ending(0, true, false);
            }
            Job job = new Job(program, marker, subreaper);
            CompletableFuture<?> unused = job.main().onExit().thenRun(() -> events.offer(WAKE_UP));
            try {
                return supervise(job, lossGraceMax);
            } catch (RuntimeException | Error defect) {
                job.stop(Duration.ZERO);
                throw defect;
            }
        } finally {
            watching.dispose();
            restore.forEach(Runnable::run);
        }
    }

    private @Nullable Watchdog startWatchdog(String marker) {
        try {
            if (File.separatorChar == '/') {
                return new Watchdog(marker, lease.left());
            }
        } catch (IOException noBash) {
            notice("warning: without bash, the job would outlive a SIGKILL to fluxkeeper");
        }
        return null;
    }

    private Ending supervise(Job job, Duration lossGraceMax) throws InterruptedException {
        boolean lost = false;
        while (true) {
            List<ProcessHandle> running = running(job);
            if (!lost && isLost()) {
                lost = true;
                Duration left = sessionLeft.get();
                // With this much of the session left, the lock's znode was deleted, and the next job may be running.
                boolean deleted = left.compareTo(lossGraceMax.multipliedBy(3)) > 0;
                if (deleted) {
                    notice("the lock's znode was deleted");
                    killAt = elapsed();
                } else {
                    terminate(job, Collections.min(List.of(lossGraceMax, left.dividedBy(2))));
                }
            }
            if (exitedAt != NEVER && hasEnded(running) || elapsed() >= killAt && !kill(job) && lost) {
                break;
            }
            renewWatchdog(running);
            handle(nextEvent(), job);
        }
        if (interrupted) {
            throw new InterruptedException();
        }
        return new Ending(stopCode != null ? stopCode : lost ? 0 : job.main().exitValue(), lost, stopCode != null);
    }

    private boolean isLost() {
        return leaseOver || lease.left().isZero() || watchdog != null && watchdog.hasFired();
    }

    /** Returns the job's processes. A search reads the whole process table, so it runs only when it may matter. */
    private List<ProcessHandle> running(Job job) {
        if (!job.main().isAlive()) {
            exitedAt = Math.min(exitedAt, elapsed());
            // A shell's background processes ignore SIGINT, and nobody is left to stop them.
            if (stopCode != null || job.main().exitValue() > SIGNAL_EXIT_BASE) {
                terminate(job, rules.grace);
            }
        }
        List<ProcessHandle> known = job.known();
        if (elapsed() - scannedAt < SCAN_INTERVAL.toNanos()
                && (exitedAt == NEVER || !known.stream().allMatch(ProcFiles::isDaemon))) {
            return known;
        }
        scannedAt = elapsed();
        return job.scan();
    }

    /** Decides, after the program has exited, whether the remaining processes still need the lock. */
    private boolean hasEnded(List<ProcessHandle> running) {
        if (running.isEmpty() || killAt != NEVER) {
            return running.isEmpty();
        }
        if (rules.leavesBackground) {
            return true;
        }
        if (running.stream().allMatch(ProcFiles::isDaemon)) {
            notice("warning: a daemon continues without the lock: ", describe(running));
            return true;
        }
        if (elapsed() - exitedAt > SCAN_INTERVAL.toNanos()) {
            notice("keeping the lock for background processes (see --leave-background): ", describe(running));
        }
        return false;
    }

    private String nextEvent() {
        try {
            return Objects.requireNonNullElse(events.poll(Job.POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS), WAKE_UP);
        } catch (InterruptedException stop) {
            interrupted = true;
            return "TERM";
        }
    }

    private void handle(String signal, Job job) {
        if (STOP_SIGNALS.containsKey(signal)) {
            // The terminal has sent Ctrl-C to the job too. An interactive program may handle it and go on.
            boolean typed = signal.equals("INT")
                    && elapsed() >= insistsUntil
                    && ProcFiles.isInForeground(ProcessHandle.current());
            insistsUntil = elapsed() + REPEAT_WINDOW.toNanos();
            stopCode = STOP_SIGNALS.get(signal);
            terminated |= signal.equals("TERM");
            killAt = typed ? killAt : Math.min(killAt, elapsed() + rules.grace.toNanos());
            Job.signal(signal, lacking(typed || groupHas(signal), job.scan()));
        } else if (!signal.equals(WAKE_UP)) {
            Job.signal(
                    signal,
                    lacking(
                            groupHas(signal),
                            job.main().isAlive() ? List.of(job.main().toHandle()) : job.scan()));
        }
    }

    private boolean groupHas(String signal) {
        return witness != null && witness.hasReceived(signal);
    }

    /** Returns the processes that still need a signal, which this process group may have received as a whole. */
    private static List<ProcessHandle> lacking(boolean groupHasIt, List<ProcessHandle> processes) {
        return groupHasIt ? processes.stream().filter(ProcFiles::isInOtherGroup).toList() : processes;
    }

    /** Sends SIGTERM at most once, so that the processes with which the job cleans up can finish. */
    private void terminate(Job job, Duration grace) {
        killAt = Math.min(killAt, elapsed() + grace.toNanos());
        if (!terminated) {
            terminated = true;
            Job.signal("TERM", lacking(groupHas("TERM"), job.scan()));
        }
    }

    /** Sends SIGKILL. Returns false once that has had no effect for too long, as with another user's processes. */
    private boolean kill(Job job) {
        List<ProcessHandle> running = job.scan();
        String names = describe(running);
        running.forEach(ProcessHandle::destroyForcibly);
        boolean hopeful = elapsed() - killAt < Job.KILL_WAIT_MAX.toNanos();
        if (!running.isEmpty()) {
            notice(
                    !hopeful
                            ? "warning: cannot kill "
                            : terminated || stopCode != null ? "killing what did not end in time: " : "killing ",
                    names);
        }
        return hopeful;
    }

    private void renewWatchdog(List<ProcessHandle> running) {
        try {
            if (watchdog != null) {
                watchdog.renew(sessionLeft.get().multipliedBy(3).dividedBy(4), running);
            }
        } catch (IOException gone) {
            if (!isLost()) {
                notice("warning: the watchdog has ended, so the job would outlive a SIGKILL to fluxkeeper");
            }
        }
    }

    private void notice(String text) {
        notice(text, "");
    }

    /** Prints each kind of notice once. */
    private void notice(String text, String details) {
        if (noticed.add(text)) {
            notices.accept(text + details);
        }
    }

    private static String describe(List<ProcessHandle> processes) {
        return processes.stream()
                .limit(NAMED_PROCESSES_MAX)
                .map(process -> process.info().command().orElse("a process") + " (" + process.pid() + ")")
                .collect(Collectors.joining(", "));
    }

    private long elapsed() {
        return System.nanoTime() - startNanos;
    }
}
