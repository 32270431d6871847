package io.fluxkeeper.client.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The top-level command for one line of the shell. All lines share the shell's session. */
@Command(
        name = "",
        sortOptions = false,
        synopsisSubcommandLabel = "COMMAND",
        description = {"Commands available in this shell. Type 'exit' to quit.", ""},
        commandListHeading = "%nCommands (see COMMAND --help):%n",
        subcommands = {
            CreateCommand.class,
            GetCommand.class,
            SetCommand.class,
            DeleteCommand.class,
            MultiCommand.class,
            LsCommand.class,
            StatCommand.class,
            CountCommand.class,
            BiggestCommand.class,
            GetAclCommand.class,
            SetAclCommand.class,
            QuotaCommand.class,
            AddAuthCommand.class,
            WhoAmICommand.class,
            WatchCommand.class,
            ObserveCommand.class,
            StatusCommand.class,
            SettingsCommand.class,
            HelpCommand.class,
            VersionCommand.class
        })
final class ShellLine extends CommandEnvironment {
    private final BlockingClient service;
    private final boolean alwaysJson;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            order = 40,
            description = "Print this help.")
    @SuppressWarnings("UnusedVariable") // read by the parser
    private boolean help;

    ShellLine(Console console, BlockingClient service, boolean alwaysJson) {
        super(console);
        this.service = service;
        this.alwaysJson = alwaysJson;
    }

    @Override
    BlockingClient service() {
        return service;
    }

    @Override
    boolean outlivesCommand() {
        return true;
    }

    @Override
    boolean json() {
        return alwaysJson || super.json();
    }
}
