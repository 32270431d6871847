package io.fluxkeeper.client.cli;

import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** What all commands share: the streams, the output format and the client. */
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

    /** Returns the top-level command of the process, which holds the connection options. */
    abstract RootCommand root();

    /** Returns the client, which connects on its first request. */
    abstract BlockingClient service();

    /**
     * Whether the command may read standard input. In the shell it may not, because the shell reads its commands from
     * there.
     */
    final boolean hasInput() {
        return !outlivesCommand();
    }

    /** Whether the session stays open after the command ends, as it does in the interactive shell. */
    abstract boolean outlivesCommand();
}
