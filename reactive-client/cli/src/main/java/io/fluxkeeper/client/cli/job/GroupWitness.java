package io.fluxkeeper.client.cli.job;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * An idle process in this process group, which shows whether a signal was sent to the whole group, as {@code timeout},
 * {@code kill %1} and systemd do. The job then has the signal already, and a second one would cut off its cleanup.
 */
final class GroupWitness implements AutoCloseable {
    /** {@code timeout} signals its child first, and the group within this time. */
    private static final Duration SETTLE_TIME = Duration.ofMillis(50);
    /** This process may get one signal twice for that reason, at most this far apart. */
    private static final Duration SAME_SIGNAL_TIME = Duration.ofSeconds(1);

    private static final Duration ANSWER_TIME_MAX = Duration.ofMillis(500);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    /** Prints the name of each signal, and an empty line for each line of input. It ends with its input. */
    private static final String SCRIPT = "for s; do trap \"echo $s\" $s; done; trap '' QUIT;"
            + " while :; do if read -r; then echo; elif [ $? -le 128 ]; then exit; fi; done";

    private final @Nullable Process process;
    private final @Nullable BufferedReader output;
    /** When each signal was last reported, by {@link System#nanoTime}. */
    private final Map<String, Long> reportedAt = new HashMap<>();

    private int unanswered;

    /** Without Bash, no signal counts as sent to the group. */
    GroupWitness(List<String> signals) {
        ProcessBuilder bash =
                new ProcessBuilder("bash", "-c", SCRIPT, "lock-witness").redirectError(ProcessBuilder.Redirect.DISCARD);
        bash.command().addAll(signals);
        bash.environment().keySet().retainAll(Set.of("PATH"));
        process = signals.isEmpty() ? null : startOrNull(bash);
        output = process == null ? null : new BufferedReader(new InputStreamReader(process.getInputStream(), US_ASCII));
    }

    private static @Nullable Process startOrNull(ProcessBuilder bash) {
        try {
            return bash.start();
        } catch (IOException noBash) {
            return null;
        }
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Whether the whole group has just received the signal. Blocks briefly. */
    boolean hasReceived(String signal) {
        if (process == null || output == null) {
            return false;
        }
        LockSupport.parkNanos(SETTLE_TIME.toNanos());
        try {
            // Bash runs its pending traps before it answers.
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
            unanswered++;
            readReports(output);
        } catch (IOException ended) {
            return false;
        }
        Long at = reportedAt.get(signal);
        return at != null && System.nanoTime() - at < SAME_SIGNAL_TIME.toNanos();
    }

    private void readReports(BufferedReader lines) throws IOException {
        for (long start = System.nanoTime();
                unanswered > 0 && System.nanoTime() - start < ANSWER_TIME_MAX.toNanos(); ) {
            String line = lines.ready() ? lines.readLine() : null;
            if (line == null) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            } else if (line.isEmpty()) {
                unanswered--;
            } else {
                reportedAt.put(line, System.nanoTime());
            }
        }
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
