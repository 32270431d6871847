package io.fluxkeeper.client.cli.job;

import io.fluxkeeper.link.process.SystemText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A program and all processes that it starts. Not thread-safe.
 *
 * <p>The job stays in the caller's process group, so that it can use the terminal. A process whose parent has exited is found because this process adopts it, or else by a variable in its environment, or because an earlier scan saw it.
 */
public final class Job {
    static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** How long processes may take to disappear after SIGKILL. */
    static final Duration KILL_WAIT_MAX = Duration.ofSeconds(5);

    /** How long a wrapper is spared from SIGKILL after SIGTERM, so that it can pass that signal on. */
    private static final Duration RELAY_TIME = Duration.ofSeconds(1);

    private static final int SCANS_MAX = 100;

    /** The caller's {@code LC_ALL}, if the launcher has replaced it for this JVM. */
    private static final String CALLER_LOCALE = "fluxkeeper.callerLocale";

    private final Process main;
    private final String marker;
    private final @Nullable Subreaper subreaper;

    /** The descendants that this process had before, such as a shell's process substitutions. */
    private final Set<ProcessHandle> foreign;

    /** The parents, such as {@code sudo}, of processes that this user may not signal, and when each got SIGTERM. */
    private final Map<ProcessHandle, Long> wrappers = new HashMap<>();

    private Set<ProcessHandle> running;

    /** @throws IOException with a message for the user, if the program cannot be started */
    Job(ProcessBuilder program, String marker, @Nullable Subreaper subreaper) throws IOException {
        Map<String, String> environment = program.environment();
        if (!program.command().stream().allMatch(SystemText::canPassOn)
                || !SystemText.canPassOn(environment.getOrDefault("FLUXKEEPER_PATH", ""))) {
            throw new IOException("Cannot run " + program.command().get(0)
                    + ": this locale cannot represent its arguments or the znode's path; set LC_ALL=C.UTF-8");
        }
        String locale = System.getProperty(CALLER_LOCALE);
        if (locale != null) {
            environment.compute("LC_ALL", (name, ours) -> locale.isEmpty() ? null : locale);
        }
        environment.put(marker, "1");
        this.marker = marker;
        this.subreaper = subreaper;
        this.foreign = subreaper == null
                ? Set.of()
                : ProcessHandle.current().descendants().collect(Collectors.toSet());
        this.main = program.start();
        this.running = Set.of(main.toHandle());
    }

    /** @throws IOException with a message for the user, if the program cannot be started */
    public static Job start(ProcessBuilder program) throws IOException {
        return new Job(program, newMarker(), null);
    }

    /** Returns a variable name of its own for each job, because jobs can be nested. */
    static String newMarker() {
        return "FLUXKEEPER_JOB_"
                + Long.toUnsignedString(ThreadLocalRandom.current().nextLong());
    }

    public Process main() {
        return main;
    }

    /** The processes of the last scan that still run, parents first. */
    List<ProcessHandle> known() {
        return running.stream().filter(Job::runs).toList();
    }

    /** Searches for the job's processes, and returns those that run, parents first. */
    List<ProcessHandle> scan() {
        // A process may fork and exit during a search, so an empty result counts only if nothing has ended meanwhile.
        for (int scans = 0; scans < SCANS_MAX; scans++) {
            boolean wasEmpty = running.isEmpty();
            boolean reaped = search();
            List<ProcessHandle> found = known();
            if (!found.isEmpty() || wasEmpty && running.isEmpty() && !reaped) {
                return found;
            }
        }
        return List.of(main.toHandle()); // the job keeps forking, so it has not ended
    }

    /** Updates {@link #running}, and returns whether an adopted process had exited. */
    private boolean search() {
        boolean reaped = false;
        List<ProcessHandle> roots = new ArrayList<>(running);
        if (subreaper == null) {
            ProcessHandle.allProcesses()
                    .filter(process -> ProcFiles.hasVariable(process, marker))
                    .forEach(roots::add);
        } else {
            for (ProcessHandle child : ProcessHandle.current().children().toList()) {
                if (!foreign.contains(child) && !child.equals(main.toHandle())) {
                    reaped |= subreaper.reap(child);
                    roots.add(child);
                }
            }
        }
        Set<ProcessHandle> found = new LinkedHashSet<>();
        for (ProcessHandle root : roots) {
            if (runs(root) && found.add(root)) {
                root.descendants().forEach(found::add);
            }
        }
        running = found;
        return reaped;
    }

    static boolean runs(ProcessHandle process) {
        return process.isAlive() && !ProcFiles.isZombie(process);
    }

    /** Sends SIGTERM, and SIGKILL after the grace period. Waits for the job to end, even on an interrupted thread. */
    public void stop(Duration grace) {
        terminate(scan());
        long start = System.nanoTime();
        boolean interrupted = false;
        for (List<ProcessHandle> left = scan();
                !left.isEmpty()
                        && System.nanoTime() - start < grace.plus(KILL_WAIT_MAX).toNanos();
                left = scan()) {
            if (System.nanoTime() - start >= grace.toNanos()) {
                kill(left);
            }
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sends SIGTERM. */
    void terminate(List<ProcessHandle> processes) {
        for (ProcessHandle process : processes) {
            if (!process.destroy()) {
                process.parent().ifPresent(wrapper -> wrappers.putIfAbsent(wrapper, System.nanoTime()));
            }
        }
    }

    /** Sends SIGKILL. Callers repeat this, because a wrapper is spared at first. */
    void kill(List<ProcessHandle> processes) {
        for (ProcessHandle process : processes) {
            Long relaysSince = wrappers.get(process);
            if (relaysSince == null || System.nanoTime() - relaysSince >= RELAY_TIME.toNanos()) {
                process.destroyForcibly();
            }
        }
    }

    /** Sends a signal by name. Java itself can send only SIGTERM, which is also the fallback on systems without a shell. */
    static void signal(String name, List<ProcessHandle> processes) {
        if (!processes.isEmpty()) {
            String ids = processes.stream().map(process -> " " + process.pid()).collect(Collectors.joining());
            try {
                Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -s " + name + ids)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
                kill.onExit().completeOnTimeout(kill, 1, TimeUnit.SECONDS).join();
                return;
            } catch (IOException noShell) {
                // The processes get SIGTERM below.
            }
        }
        processes.forEach(ProcessHandle::destroy);
    }
}
