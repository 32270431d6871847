package io.fluxkeeper.client.cli;

import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The top-level command for one line of the shell. All lines share the shell's session. */
@Command(
        name = "",
        sortOptions = false,
        synopsisSubcommandLabel = "COMMAND",
        description = {"Commands available in this shell. Type 'exit' to quit.", ""},
        commandListHeading = "",
        footer = {"", "Type 'help COMMAND' for the details of a command."})
final class ShellLine extends CommandEnvironment {
    private static final String NEEDS_SESSION =
            "that command needs its own session and passes the terminal to another program";

    /** Maps each command that is unavailable in the shell to the reason shown to the user. */
    static final Map<String, String> UNAVAILABLE = Map.of(
            "lock", NEEDS_SESSION,
            "lead", NEEDS_SESSION,
            "edit", "that command passes the terminal to another program",
            "context", "a running shell cannot change its connection options",
            "shell", "shells cannot be nested",
            "completion", "that command sets up tab completion for another shell",
            "server", "it is a separate program",
            "ca", "its output is meant for a file",
            "backup", "it uses the admin port");

    private final RootCommand root;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            order = 40,
            description = "Print this help.")
    @SuppressWarnings("UnusedVariable") // picocli handles this option itself
    private boolean help;

    ShellLine(RootCommand root) {
        super(root.console());
        this.root = root;
    }

    @Override
    BlockingClient service() {
        return root.service();
    }

    @Override
    RootCommand root() {
        return root;
    }

    @Override
    boolean outlivesCommand() {
        return true;
    }

    @Override
    boolean json() {
        return root.json() || super.json();
    }
}
