package io.fluxkeeper.client.cli;

import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** What all commands share: the streams, the output format and the service. */
abstract class CommandEnvironment {
    private final Console console;

    @Option(names = "--json", scope = ScopeType.INHERIT, order = 30, description = "Print one JSON object per line.")
    private boolean json;

    CommandEnvironment(Console console) {
        this.console = console;
    }

    final Console console() {
        return console;
    }

    boolean json() {
        return json;
    }

    /** Returns the service, which connects on its first request. */
    abstract BlockingClient service();

    /** Whether the command may read standard input, which the shell needs for its commands. */
    final boolean hasInput() {
        return !outlivesCommand();
    }

    /** Whether the session outlives the command, as in the shell. */
    abstract boolean outlivesCommand();
}
