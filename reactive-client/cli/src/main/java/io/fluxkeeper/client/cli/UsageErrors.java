package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.options.SpellingSuggester;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns a usage error into a one-line message that suggests a fix. */
final class UsageErrors {
    private static final String CONNECT_HINT = "use -c HOST:PORT";

    /**
     * Matches the long prefixes of picocli's error messages, such as "Invalid value for option '--timeout'".
     * {@link #describe} keeps only the option or parameter name from such a prefix.
     */
    private static final Pattern PICOCLI_PREFIX = Pattern.compile("^(?:Error: |"
            + "Invalid value for positional parameter at index [0-9]+ \\(([A-Z]+)\\)(?=: )|"
            + "Invalid value for option '([^']+)'(?=: ))");

    private static final Pattern ADDRESS = Pattern.compile(".+:[0-9]+,?");

    /** Maps a command of another tool, such as zkCli, to the equivalent Fluxkeeper command. */
    private static final Map<String, String> COMMANDS = Map.ofEntries(
            Map.entry("deleteall", "delete --recursive"),
            Map.entry("rmr", "delete --recursive"),
            Map.entry("rm", "delete"),
            Map.entry("del", "delete"),
            Map.entry("remove", "delete"),
            Map.entry("add", "create"),
            Map.entry("mkdir", "create"),
            Map.entry("touch", "create"),
            Map.entry("cat", "get"),
            Map.entry("read", "get"),
            Map.entry("list", "ls"),
            Map.entry("dir", "ls"),
            Map.entry("ls2", "ls"),
            Map.entry("exists", "stat"),
            Map.entry("addwatch", "watch"),
            Map.entry("subscribe", "watch"),
            Map.entry("getallchildrennumber", "stat"),
            Map.entry("srvr", "status"),
            Map.entry("ruok", "status"),
            Map.entry("mntr", "status"),
            Map.entry("undo", "revert"),
            Map.entry("rollback", "revert"),
            Map.entry("cli", "shell"));

    /** Maps an option of another tool, such as zkCli, to a hint that says what to use instead. */
    private static final Map<String, String> OPTIONS = Map.ofEntries(
            Map.entry("-server", CONNECT_HINT),
            Map.entry("--server", CONNECT_HINT),
            Map.entry("--host", CONNECT_HINT),
            Map.entry("-H", CONNECT_HINT),
            Map.entry("-p", CONNECT_HINT),
            Map.entry("--port", CONNECT_HINT),
            Map.entry("--endpoints", CONNECT_HINT),
            Map.entry("-w", "use the watch command"),
            Map.entry("-s", "use the stat command"),
            Map.entry("--stale", "use --allow-stale, with get, ls or stat"),
            Map.entry("-t", "use --timeout TIME"),
            Map.entry("--ttl", "use the create command"));

    private UsageErrors() {}

    /**
     * Returns the message for a usage error.
     *
     * @param typed the whole command line. This method searches it for options that belong to other tools, such as
     *     {@code -server}, because picocli may report a later argument as the error instead of that option
     */
    static String describe(ParameterException wrong, String... typed) {
        CommandLine parser = wrong.getCommandLine();
        if (typed.length > 0 && isUnavailableInShell(typed[0], parser)) {
            return noSuchCommand(typed[0], parser);
        }
        for (String word : typed) {
            if (word.equals("--")) {
                break;
            }
            if (OPTIONS.containsKey(word)
                    && !parser.getCommandSpec().optionsMap().containsKey(word)) {
                return noSuchOption(word, parser);
            }
        }
        if (wrong instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            CommandLine at = unmatched.getCommandLine();
            String first = unmatched.getUnmatched().get(0);
            if (unmatched.isUnknownOption()) {
                return noSuchOption(first, at);
            }
            return at.getSubcommands().isEmpty() ? tooMany(first, at) : noSuchCommand(first, at);
        }
        return PICOCLI_PREFIX.matcher(String.valueOf(wrong.getMessage())).replaceFirst("$1$2");
    }

    static String noSuchCommand(@Nullable String typed, CommandLine at) {
        String word = String.valueOf(typed);
        if (ADDRESS.matcher(word).matches()) {
            return "there is no command '" + word + "'; separate addresses with commas and no spaces";
        }
        if (isUnavailableInShell(word, at)) {
            return "'" + word + "' is not available in the shell, because " + ShellLine.UNAVAILABLE.get(word)
                    + "; run 'fluxkeeper " + word + "' outside it";
        }
        if (word.equals("server") || word.equals("backup")) {
            return "the command '" + word + "' must be the first argument, as in 'fluxkeeper " + word + " --help'";
        }
        String meant = COMMANDS.get(word.toLowerCase(Locale.ROOT));
        Optional<String> near = Optional.ofNullable(meant)
                .or(() -> SpellingSuggester.of(
                        word.toLowerCase(Locale.ROOT), at.getSubcommands().keySet()));
        return "there is no command '" + word + "'"
                + near.map(name -> "; did you mean " + name + "?").orElse("");
    }

    private static boolean isUnavailableInShell(String command, CommandLine at) {
        return at.getCommandSpec().root().userObject() instanceof ShellLine
                && ShellLine.UNAVAILABLE.containsKey(command);
    }

    /**
     * Whether the arguments include an external program to run. If so, an unknown option may be meant for that program.
     */
    private static boolean hasProgram(CommandLine at) {
        return at.getCommandSpec().positionalParameters().stream().anyMatch(ProgramArguments::isProgram);
    }

    private static String noSuchOption(String typed, CommandLine at) {
        String name = typed.contains("=") ? typed.substring(0, typed.indexOf('=')) : typed;
        String message = "there is no option " + name;
        if (hasProgram(at)) {
            return message + "; to pass this option to your program, put -- before the program's name";
        }
        String instead = OPTIONS.get(name);
        if (instead != null) {
            return message + "; " + instead;
        }
        Optional<String> near = name.length() < 4
                ? Optional.empty()
                : SpellingSuggester.of(name, at.getCommandSpec().optionsMap().keySet());
        if (near.isPresent()) {
            return message + "; did you mean " + near.get() + "?";
        }
        return takesData(at) ? message + "; to store this text as data, put -- before it: -- " + typed : message;
    }

    private static String tooMany(String word, CommandLine at) {
        return "unexpected extra argument '" + word + "'" + (takesData(at) ? "; quote data that contains spaces" : "");
    }

    private static boolean takesData(CommandLine at) {
        return at.getCommandSpec().positionalParameters().stream()
                .map(ArgSpec::paramLabel)
                .anyMatch("DATA"::equals);
    }

    /**
     * Detects {@code -h HOST}. In other tools {@code -h} names a host, but here it means help.
     *
     * @return the error message, or null if the user really asked for help
     */
    static @Nullable String hostAfterHelpError(ParseResult parsed) {
        ParseResult helpTarget = parsed;
        while (!helpTarget.isUsageHelpRequested() && helpTarget.hasSubcommand()) {
            helpTarget = helpTarget.subcommand();
        }
        List<String> words = helpTarget.unmatched();
        if (!helpTarget.isUsageHelpRequested() || words.isEmpty()) {
            return null;
        }
        String host = words.get(0);
        CommandLine at = helpTarget.commandSpec().commandLine();
        if (isUnavailableInShell(host, at)) {
            return noSuchCommand(host, at);
        }
        int port = words.indexOf("-p");
        String address = port >= 0 && port + 1 < words.size() ? host + ":" + words.get(port + 1) : host + ":PORT";
        return "-h prints the help; to connect to a peer, use -c " + address;
    }
}
