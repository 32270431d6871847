package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.TerminalOutput;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.publisher.Mono;

/**
 * The standard streams of a command.
 *
 * @param ending set when the process is shutting down, so that no further command starts
 * @param noticeDelay how long a command waits before it prints a "waiting for" notice
 */
record Console(InputStream in, PrintStream stdout, PrintStream stderr, AtomicBoolean ending, Duration noticeDelay) {
    /** The default delay before a "waiting for" notice; users suspect a hang after about a second. */
    static final Duration NOTICE_DELAY = Duration.ofSeconds(1);

    /**
     * Returns standard output. Commands must print through this method or {@link #printError}, because both escape
     * terminal control characters in untrusted text.
     */
    TerminalOutput out() {
        return new TerminalOutput(stdout);
    }

    /** Prints the message to standard error after {@code noticeDelay}, unless the subscription is cancelled first. */
    Mono<Void> delayedNotice(String message) {
        return Mono.delay(noticeDelay).doOnNext(late -> printError(message)).then();
    }

    /** Prints the first line of the message to standard error. */
    void printError(String message) {
        stdout.flush();
        new TerminalOutput(stderr)
                .println("fluxkeeper: "
                        + message.lines().findFirst().orElse("failed").strip());
        stderr.flush();
    }
}
