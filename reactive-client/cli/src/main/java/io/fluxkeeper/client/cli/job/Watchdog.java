package io.fluxkeeper.client.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A separate process that kills the job if this one is killed, or is suspended until its lease runs out. */
final class Watchdog implements AutoCloseable {
    private static final int EXIT_FIRED = 3;

    /** Ways to leave this process group, which `kill -9 %1` and `timeout` signal as a whole. macOS has no setsid. */
    private static final List<List<String>> WRAPPERS =
            List.of(List.of("setsid"), List.of("perl", "-e", "setpgrp; exec @ARGV"));

    private final Process process;

    /** @throws IOException if there is no Bash */
    Watchdog(String marker, Duration safeFor) throws IOException {
        String script;
        try (InputStream file = Objects.requireNonNull(Watchdog.class.getResourceAsStream("watchdog.bash"))) {
            script = new String(file.readAllBytes(), UTF_8);
        }
        // The command line must not contain the product's name, or `pkill -9 -f fluxkeeper` would match it.
        ProcessBuilder bash = new ProcessBuilder(
                        "bash", "-c", "eval \"$SCRIPT\"", "lock-watchdog", marker, seconds(safeFor))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        bash.environment().keySet().retainAll(Set.of("PATH"));
        bash.environment().put("SCRIPT", script);
        process = startInOwnGroup(bash);
    }

    private static Process startInOwnGroup(ProcessBuilder bash) throws IOException {
        List<String> command = bash.command();
        for (List<String> wrapper : WRAPPERS) {
            try {
                return bash.command(Stream.concat(wrapper.stream(), command.stream())
                                .toList())
                        .start();
            } catch (IOException notInstalled) {
                // The next wrapper is tried, and finally none.
            }
        }
        return bash.command(command).start();
    }

    /** Postpones the kill, and names the processes to kill then. */
    void renew(Duration safeFor, List<ProcessHandle> job) throws IOException {
        String line =
                job.stream().map(each -> " " + each.pid()).collect(Collectors.joining("", seconds(safeFor), "\n"));
        process.getOutputStream().write(line.getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Bash 3.2 accepts only whole seconds. */
    private static String seconds(Duration time) {
        return Long.toString(Math.max(1, time.toSeconds()));
    }

    boolean hasFired() {
        return !process.isAlive() && process.exitValue() == EXIT_FIRED;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
