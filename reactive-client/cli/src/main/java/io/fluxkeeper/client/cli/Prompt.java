package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.TerminalOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Asks the user at the terminal. Scripts run on terminals too, so a question that nobody answers ends. */
record Prompt(Console console, Input input, Duration timeout) {
    /** With the start of the JVM, an unanswered command ends within a minute. */
    static final Duration TIMEOUT = Duration.ofSeconds(50);

    /** The longest wait for an interrupted line editor to restore the terminal. */
    private static final Duration CLEANUP = Duration.ofSeconds(1);

    /** Reads from the terminal. */
    interface Input {
        /** Returns the typed line, or null at the end of the input. */
        @Nullable String ask(String question) throws IOException, InterruptedException;
    }

    Prompt(Console console, Input input) {
        this(console, input, TIMEOUT);
    }

    /** Returns the prompt of a single command; null without a terminal. */
    static @Nullable Prompt of(Console console) {
        if (!ShellCommand.isTerminal(console)) {
            return null;
        }
        return new Prompt(console, question -> {
            console.out().flush();
            console.stderr().print(question);
            console.stderr().flush();
            return new PipedLines(console.in()).next();
        });
    }

    /** Returns whether the user agrees. Anything but a yes is a no. */
    boolean confirm(String question) throws InterruptedException {
        try {
            String answer = ask(TerminalOutput.escape(question) + " [y/N] ");
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException unreadable) {
            return false;
        } catch (TimeoutException unanswered) {
            console.printError(unanswered.getMessage() + "; to confirm without being asked, pass --yes");
            return false;
        }
    }

    /** Returns the typed line, or null at the end of the input. */
    @Nullable String ask(String question) throws IOException, InterruptedException, TimeoutException {
        FutureTask<@Nullable String> answer = new FutureTask<>(() -> input.ask(question));
        Thread reader = new Thread(answer, "fluxkeeper-prompt");
        reader.setDaemon(true);
        reader.start();
        try {
            return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failure) {
            throw new IOException(String.valueOf(failure.getCause()), failure);
        } catch (TimeoutException late) {
            console.stderr().println();
            throw new TimeoutException("no answer within " + timeout.toSeconds() + " s");
        } finally {
            answer.cancel(true);
            reader.join(CLEANUP.toMillis());
        }
    }
}
