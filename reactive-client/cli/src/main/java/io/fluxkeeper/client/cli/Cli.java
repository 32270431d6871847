package io.fluxkeeper.client.cli;

import io.fluxkeeper.link.process.SystemText;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine;

/** Runs a command line and returns its exit code. A failure is reported in one line, without a stack trace. */
public final class Cli {
    static final int OK = 0;
    /** The service rejected the request. */
    static final int REFUSED = 1;
    /** Usage error; no request was sent. */
    static final int USAGE = 2;
    /** No peer was reachable, or none responded, within {@code --timeout}. */
    static final int NOT_REACHABLE = 3;
    /** The output could not be written; EX_IOERR in sysexits.h. */
    static final int OUTPUT_LOST = 74;
    /** 128 + SIGINT, as in shells. */
    static final int INTERRUPTED = 130;

    private Cli() {}

    /**
     * Runs one command line on the calling thread. Interrupting the thread ends the command. The session is closed
     * before this method returns; the streams are flushed but not closed.
     *
     * @param ending if this flag is set, an interrupt also ends the shell; otherwise it ends only the shell's current
     *     command
     * @return the exit code
     */
    public static int run(String[] args, InputStream in, PrintStream out, PrintStream err, AtomicBoolean ending) {
        return run(args, new Console(in, out, err, ending, Console.NOTICE_DELAY));
    }

    static int run(String[] args, Console console) {
        try (RootCommand root = new RootCommand(console)) {
            return execute(root, console, args);
        } finally {
            console.out().flush();
            console.stderr().flush();
        }
    }

    /** Parses and runs one command: the process's arguments, or one line of the shell. */
    static int execute(CommandEnvironment root, Console console, String... args) {
        return commandLine(root, console, args).execute(ArgumentFiles.escapeData(args));
    }

    /**
     * Builds the command-line parser.
     *
     * @param args the arguments that will be parsed, which determine the subcommands to load. If empty, all subcommands
     *     are loaded
     */
    static CommandLine commandLine(CommandEnvironment root, Console console, String... args) {
        CommandLine commandLine = new CommandLine(root);
        Subcommands.neededFor(commandLine.getCommandSpec(), args).forEach(commandLine::addSubcommand);
        // Report an unknown option as an error. A negative number is still read as a value, as in `set --version -1 /a
        // x`.
        commandLine.setUnmatchedOptionsArePositionalParams(false);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.setUsageHelpAutoWidth(true);
        commandLine
                .getHelpSectionMap()
                .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandList::render);
        commandLine.setOut(new PrintWriter(console.stdout(), true, StandardCharsets.UTF_8));
        commandLine.setErr(new PrintWriter(console.stderr(), true, StandardCharsets.UTF_8));
        commandLine.setParameterExceptionHandler(
                (wrong, typed) -> usageError(wrong.getCommandLine(), UsageErrors.describe(wrong, typed), console));
        commandLine.setExecutionStrategy(parsed -> {
            try {
                parsed.expandedArgs().forEach(argument -> SystemText.requireIntact(argument, "an argument"));
            } catch (IllegalArgumentException altered) {
                return usageError(commandLine, String.valueOf(altered.getMessage()), console);
            }
            Optional<String> misplaced = ProgramArguments.error(parsed);
            if (misplaced.isPresent()) {
                return usageError(commandLine, misplaced.get(), console);
            }
            String mistaken = UsageErrors.hostAfterHelpError(parsed);
            return mistaken == null
                    ? new CommandLine.RunLast().execute(parsed)
                    : usageError(commandLine, mistaken, console);
        });
        commandLine.setExecutionExceptionHandler((failure, at, parsed) -> {
            int code = Failures.report(failure, console);
            PastPoint.doubtAbout(failure, at.getCommandSpec()).ifPresent(console::printError);
            return code;
        });
        return commandLine;
    }

    private static int usageError(CommandLine at, String why, Console console) {
        String command = at.getCommandSpec().qualifiedName().strip();
        String help = command.isEmpty() ? "help" : command + " --help"; // the shell's root command has no name
        console.printError(why + " (see " + help + ")");
        return USAGE;
    }
}
