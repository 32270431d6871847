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
import java.util.Optional;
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

    /** Operators send these to every instance, for example to reload a configuration. */
    private static final List<String> NOTIFICATIONS = List.of("HUP", "USR1", "USR2");

    private static final String WAKE_UP = "";
    private static final int EVENTS_MAX = 64;
    private static final int SIGNAL_EXIT_BASE = 128;
    private static final int SIGNAL_NUMBER_MAX = 64;
    private static final int HANG_UP_EXIT_CODE = 129;
    private static final Duration SCAN_INTERVAL = Duration.ofSeconds(1);
    private static final int NAMED_PROCESSES_MAX = 5;
    private static final long NEVER = Long.MAX_VALUE;

    /** A second Ctrl-C within this time starts the grace period. */
    private static final Duration REPEAT_WINDOW = Duration.ofSeconds(2);

    /** How long the processes that a failed service has left behind may keep a standby waiting. */
    private static final Duration FAILURE_GRACE_MAX = Duration.ofSeconds(5);

    /** An application that calls the command line as a library keeps its signals and its orphans. */
    private static volatile boolean ownsProcess;

    /**
     * How a job ends.
     *
     * @param grace the time between a request to stop and SIGKILL, while the lock is held
     * @param leavesBackground whether the program's regular exit ends the job
     * @param failsOver whether an exit code other than 0 stops the background processes, so that a standby can take over
     */
    public record Rules(Duration grace, boolean leavesBackground, boolean failsOver) {}

    /**
     * How a job has ended.
     *
     * @param lost whether the lock was lost while the job ran
     * @param stopped whether a signal has asked this process to end
     * @param survivors the processes that could not be stopped after the lock was lost
     */
    public record Ending(int exitCode, boolean lost, boolean stopped, List<ProcessHandle> survivors) {
        /** Waits for the survivors to end. Returns the names of those that outlast the limit, if any. */
        public Optional<String> awaitSurvivors(Duration limit) throws InterruptedException {
            long start = System.nanoTime();
            while (survivors.stream().anyMatch(Job::runs) && System.nanoTime() - start < limit.toNanos()) {
                Thread.sleep(Job.POLL_INTERVAL.toMillis());
            }
            List<ProcessHandle> left = survivors.stream().filter(Job::runs).toList();
            return left.isEmpty() ? Optional.empty() : Optional.of(describe(left));
        }
    }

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

    /** Ignores the signals that are meant for a job whenever none runs. A terminal that hangs up still ends this process. */
    @SuppressWarnings("SystemConsoleNull") // System.console() is null without a terminal
    public static void standBy() {
        if (!ownsProcess) {
            return;
        }
        ProcessHandle self = ProcessHandle.current();
        boolean hadTerminal = ProcFiles.areAvailable() ? ProcFiles.hasTerminal(self) : System.console() != null;
        for (String signal : NOTIFICATIONS) {
            Runnable _ = Signals.handle(signal, () -> {
                if (signal.equals("HUP") && hadTerminal && !ProcFiles.hasTerminal(self)) {
                    System.exit(HANG_UP_EXIT_CODE);
                }
            });
        }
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
                return new Ending(0, true, false, List.of());
            }
            Job job = new Job(program, marker, subreaper);
            CompletableFuture<?> _ = job.main().onExit().thenRun(() -> events.offer(WAKE_UP));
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
                }
                terminate(job, Collections.min(List.of(lossGraceMax, left.dividedBy(2))));
            }
            if (exitedAt != NEVER && hasEnded(job, running) || elapsed() >= killAt && !kill(job) && lost) {
                break;
            }
            if (hasServiceFailed(job) && stopCode == null && !lost) {
                failOver(job);
            }
            renewWatchdog(running);
            handle(nextEvent(), job);
        }
        if (interrupted) {
            throw new InterruptedException();
        }
        if (lost) {
            // The caller must not queue again after a request to stop that came while the job ended.
            events.forEach(signal -> stopCode = STOP_SIGNALS.getOrDefault(signal, stopCode));
        }
        return new Ending(
                stopCode != null ? stopCode : lost ? 0 : job.main().exitValue(),
                lost,
                stopCode != null,
                lost ? job.known() : List.of());
    }

    private boolean isLost() {
        return leaseOver || lease.left().isZero() || watchdog != null && watchdog.hasFired();
    }

    /** Returns the job's processes. A search reads the whole process table, so it runs only when it may matter. */
    private List<ProcessHandle> running(Job job) {
        if (!job.main().isAlive()) {
            exitedAt = Math.min(exitedAt, elapsed());
            // A shell's background processes ignore SIGINT, and nobody is left to stop them.
            if (stopCode != null || hasDiedOfSignal(job.main())) {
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

    private static boolean hasDiedOfSignal(Process program) {
        return program.exitValue() > SIGNAL_EXIT_BASE && program.exitValue() <= SIGNAL_EXIT_BASE + SIGNAL_NUMBER_MAX;
    }

    /** Decides, after the program has exited, whether the remaining processes still need the lock. */
    private boolean hasEnded(Job job, List<ProcessHandle> running) {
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
        if (!hasServiceFailed(job) && elapsed() - exitedAt > SCAN_INTERVAL.toNanos()) {
            notice("keeping the lock for background processes (see --leave-background): ", describe(running));
        }
        return false;
    }

    /** A program that succeeds may be a start script, whose background processes are the service. */
    private boolean hasServiceFailed(Job job) {
        return rules.failsOver && exitedAt != NEVER && job.main().exitValue() != 0;
    }

    /** Stops what the service has left behind. A request to stop that arrives meanwhile gets the full grace period. */
    private void failOver(Job job) {
        notice(
                "the command has failed; stopping its background processes, so that a standby can take over: ",
                describe(job.known()));
        terminate(job, rules.grace);
        if (elapsed() - exitedAt >= FAILURE_GRACE_MAX.toNanos()) {
            killAt = Math.min(killAt, elapsed());
        }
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
            stop(signal, job);
        } else if (!signal.equals(WAKE_UP)) {
            Job.signal(
                    signal,
                    lacking(
                            groupHas(signal),
                            job.main().isAlive() ? List.of(job.main().toHandle()) : job.scan()));
        }
    }

    private void stop(String signal, Job job) {
        boolean foreground = signal.equals("INT") && ProcFiles.isInForeground(ProcessHandle.current());
        // Only the witness can tell Ctrl-C from `kill -INT`, which reaches no other process.
        boolean groupHasIt = witness != null && witness.isRunning() ? groupHas(signal) : foreground;
        // An interactive program may handle Ctrl-C and go on.
        boolean typed = foreground && groupHasIt && elapsed() >= insistsUntil;
        insistsUntil = elapsed() + REPEAT_WINDOW.toNanos();
        stopCode = STOP_SIGNALS.get(signal);
        killAt = typed ? killAt : Math.min(killAt, elapsed() + rules.grace.toNanos());
        List<ProcessHandle> targets = lacking(groupHasIt, job.scan());
        // A job that does not handle SIGINT would ignore it, or die without its cleanup.
        if (signal.equals("TERM") || !groupHasIt && targets.stream().allMatch(ProcFiles::lacksSigintHandler)) {
            terminated = true;
            job.terminate(targets);
        } else {
            Job.signal(signal, targets);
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
            job.terminate(lacking(groupHas("TERM"), job.scan()));
        }
    }

    /** Sends SIGKILL. Returns false once that has had no effect for too long, as with another user's processes. */
    private boolean kill(Job job) {
        terminate(job, Duration.ZERO); // a wrapper can pass on SIGTERM, but not SIGKILL
        List<ProcessHandle> running = job.scan();
        String names = describe(running);
        job.kill(running);
        boolean hopeful = elapsed() - killAt < Job.KILL_WAIT_MAX.toNanos();
        if (!running.isEmpty()) {
            notice(!hopeful ? "warning: cannot kill " : "killing what did not end in time: ", names);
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
