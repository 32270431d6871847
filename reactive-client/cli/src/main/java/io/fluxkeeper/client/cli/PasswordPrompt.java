package io.fluxkeeper.client.cli;

import io.fluxkeeper.link.process.SystemText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeoutException;

/**
 * Prompts for a password. The password is not taken from an argument, because other users of the machine can see
 * command lines.
 */
final class PasswordPrompt {
    /** The maximum number of bytes accepted from standard input. Every valid password is shorter. */
    private static final int BYTES_MAX = 1_000;

    private PasswordPrompt() {}

    /**
     * Reads the password from the terminal without echo, or from the first line of standard input.
     *
     * @throws IllegalArgumentException if the password is invalid or cannot be read
     */
    static String read(String user, CommandEnvironment environment) throws InterruptedException {
        Console console = environment.console();
        java.io.Console terminal = ShellCommand.isTerminal(console) ? System.console() : null;
        String password = terminal == null ? fromInput(environment) : fromTerminal(terminal, user, environment);
        if (password.isEmpty()) {
            throw new IllegalArgumentException("the password is empty");
        }
        return SystemText.requireIntact(password, "the password");
    }

    private static String fromTerminal(java.io.Console terminal, String user, CommandEnvironment environment)
            throws InterruptedException {
        String first = ask(terminal, "Password for " + user + ": ", environment);
        if (!first.equals(ask(terminal, "Retype password: ", environment))) {
            throw new IllegalArgumentException("the passwords do not match");
        }
        return first;
    }

    private static String ask(java.io.Console terminal, String question, CommandEnvironment environment)
            throws InterruptedException {
        Prompt.Input hidden = text -> {
            char[] typed = terminal.readPassword("%s", text);
            return typed == null ? null : new String(typed);
        };
        try {
            // This read cannot be interrupted. Abandoned in the shell, it would swallow the next command.
            String password = environment.outlivesCommand()
                    ? hidden.ask(question)
                    : new Prompt(environment.console(), hidden).ask(question);
            return Objects.requireNonNullElse(password, "");
        } catch (IOException | TimeoutException failure) {
            throw new IllegalArgumentException(
                    failure.getMessage() + "; a script can pass the password on standard input", failure);
        }
    }

    private static String fromInput(CommandEnvironment environment) throws InterruptedException {
        if (!environment.hasInput()) {
            throw new IllegalArgumentException(
                    "cannot read a password from standard input in 'fluxkeeper shell'; run the command"
                            + " outside the shell");
        }
        Console console = environment.console();
        byte[] bytes;
        try {
            bytes = InterruptibleInput.bytes(console.in(), BYTES_MAX, console);
        } catch (IOException failure) {
            throw new IllegalArgumentException("standard input cannot be read: " + failure.getMessage(), failure);
        }
        if (bytes.length > BYTES_MAX) {
            throw new IllegalArgumentException("a password must have at most " + BYTES_MAX + " bytes");
        }
        return new String(bytes, StandardCharsets.UTF_8).lines().findFirst().orElse("");
    }
}
