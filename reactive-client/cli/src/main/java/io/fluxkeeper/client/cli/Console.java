package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.TerminalOutput;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The streams of a command.
 *
 * @param ending set once no further command should start
 * @param silence how long a command waits before it says what for
 */
record Console(InputStream in, PrintStream stdout, PrintStream stderr, AtomicBoolean ending, Duration silence) {
    /** People start to wonder after that. */
    static final Duration SILENCE = Duration.ofSeconds(1);

    /** Commands print through this and {@link #complain}, which keep other clients' text from controlling the terminal. */
    TerminalOutput out() {
        return new TerminalOutput(stdout);
    }

    /** Prints the first line of the message to standard error. */
    void complain(String message) {
        stdout.flush();
        new TerminalOutput(stderr)
                .println("fluxkeeper: "
                        + message.lines().findFirst().orElse("failed").strip());
        stderr.flush();
    }
}
