package io.fluxkeeper.client.cli;

import io.fluxkeeper.link.file.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "shell",
        sortOptions = false,
        description = {
            "Starts an interactive shell that runs commands in one session, with history and completion.",
            "Type 'exit' or end the input to quit. Without a terminal, it runs a script, and stops at its first error.",
            ""
        })
final class ShellCommand extends ServiceCommand {
    static final List<String> EXIT_WORDS = List.of("exit", "quit");

    private static final String PROMPT = "fluxkeeper> ";
    private static final String HISTORY_FILE = ".fluxkeeper_history";

    /** The lines with which Bash scripts begin, such as {@code set -euo pipefail}. Only {@code -e} has an effect. */
    private static final Pattern SHELL_OPTIONS =
            Pattern.compile("set( [-+][eEuxo]+| errexit| nounset| pipefail| xtrace)+( #.*)?");

    private static final Pattern ERROR_OPTION = Pattern.compile("([-+])[Eux]*(e|o errexit)");

    @Option(
            names = {"-e", "--stop-on-error"},
            description = "Stop at the first command that fails, also on a terminal.")
    private boolean stopOnError;

    @Option(
            names = {"-k", "--keep-going"},
            description = "Run the rest of a script after an error, and then exit with the first error's code.")
    private boolean keepGoing;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        service.forWrites(); // fails now if no peer can be reached
        Console console = environment().console();
        try {
            return isTerminal(console) ? interactive(console) : piped(console);
        } catch (IOException broken) {
            console.printError("the shell cannot read its input: " + broken.getMessage());
            return Cli.USAGE;
        }
    }

    /** The history holds the values that were written to closed znodes, so it must be private. Returns null if that fails. */
    private static @Nullable Path historyFile() {
        Path file = Path.of(System.getProperty("user.home"), HISTORY_FILE);
        try {
            Files.write(file, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            OwnerOnly.restrict(file);
            return file;
        } catch (IOException unwritable) {
            return null;
        }
    }

    private int interactive(Console console) throws IOException, InterruptedException {
        try (Terminal terminal = TerminalBuilder.builder()
                .name("fluxkeeper")
                .system(true)
                .dumb(true)
                .build()) {
            LineReader reader = LineReaderBuilder.builder()
                    .terminal(terminal)
                    .appName("fluxkeeper")
                    .completer(new ShellCompleter(environment().root()))
                    .variable(LineReader.HISTORY_FILE, historyFile())
                    .variable(LineReader.HISTORY_IGNORE, "*addauth*") // never save addauth lines: they hold passwords
                    .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                    .build();
            // Ctrl-C ends the command, not the shell.
            Thread shell = Thread.currentThread();
            terminal.handle(Terminal.Signal.INT, signal -> shell.interrupt());
            // A second reader keeps the answers out of the history.
            LineReader answers = LineReaderBuilder.builder().terminal(terminal).build();
            environment().root().promptThrough(new Prompt(console, question -> answer(answers, question, console)));
            return run(() -> prompted(reader, console), console);
        }
    }

    private static @Nullable String answer(LineReader reader, String question, Console console) {
        console.out().flush();
        try {
            // JLine expands percent signs in a prompt, and a path may contain them.
            return reader.readLine(question.replace("%", "%%"));
        } catch (UserInterruptException | EndOfFileException declined) {
            return null;
        }
    }

    private static @Nullable String prompted(LineReader reader, Console console) {
        while (!console.ending().get()) {
            Thread.interrupted(); // clear an interrupt meant for the previous command
            try {
                return reader.readLine(PROMPT);
            } catch (UserInterruptException lineCancelled) {
                // Ctrl-C at the prompt clears the line, as in other shells.
            } catch (EndOfFileException end) {
                return null;
            }
        }
        return null;
    }

    /** Runs a script, without prompt and history. */
    private int piped(Console console) throws IOException, InterruptedException {
        stopOnError |= !keepGoing;
        return run(new PipedLines(console.in())::next, console);
    }

    /** Runs the command lines until exit or end of input, and returns the exit code. */
    private int run(ContinuedLines.Source source, Console console) throws IOException, InterruptedException {
        int code = Cli.OK;
        int firstError = Cli.OK;
        ShellParsers parsers = new ShellParsers(environment().root());
        ContinuedLines lines = new ContinuedLines(source);
        for (String line = lines.next(); line != null; line = lines.next()) {
            List<String> words = List.of();
            try {
                words = ShellWords.of(line);
            } catch (IllegalArgumentException wrong) {
                console.printError(String.valueOf(wrong.getMessage()));
                code = Cli.USAGE;
            }
            if (words.size() == 1 && EXIT_WORDS.contains(words.get(0))) {
                break;
            }
            if (SHELL_OPTIONS.matcher(String.join(" ", words)).matches()) {
                Matcher option = ERROR_OPTION.matcher(line);
                stopOnError = option.find() ? option.group(1).equals("-") : stopOnError;
                code = Cli.OK;
            } else if (!words.isEmpty()) {
                code = parsers.run(words);
                console.out().flush();
            }
            if (console.ending().get()) {
                return Cli.INTERRUPTED; // the rest of the script must not run
            }
            firstError = firstError == Cli.OK ? code : firstError;
            if (stopOnError && code != Cli.OK) {
                console.printError("stopped at line " + lines.number());
                return code;
            }
        }
        return keepGoing ? firstError : code;
    }

    /** Whether the command reads from the terminal of this process. */
    @SuppressWarnings({"SystemConsoleNull", "ReferenceEquality"}) // System.console() is null without a terminal
    static boolean isTerminal(Console console) {
        return console.in() == System.in && System.console() != null;
    }
}
