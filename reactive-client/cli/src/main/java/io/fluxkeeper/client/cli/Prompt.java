package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.TerminalOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Asks the user at the terminal. */
interface Prompt {
    /** Returns the typed line, or null at the end of the input. */
    @Nullable String ask(String question) throws IOException, InterruptedException;

    /** Returns whether the user agrees. Anything but a yes is a no. */
    default boolean confirm(String question) throws InterruptedException {
        try {
            String answer = ask(TerminalOutput.escape(question) + " [y/N] ");
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Returns the prompt of a single command; null without a terminal. */
    static @Nullable Prompt of(Console console) {
        if (!ShellCommand.isTerminal(console)) {
            return null;
        }
        return question -> {
            console.out().flush();
            console.stderr().print(question);
            console.stderr().flush();
            return new PipedLines(console.in()).next();
        };
    }
}
