package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.core.TerminalOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Completes commands, options and znode paths, for the interactive shell and for Bash and Zsh. */
final class ShellCompleter implements Completer {
    /** The maximum number of completions. */
    private static final int NAMES_MAX = 200;

    private static final Set<String> PATH_LABELS = Set.of("PATH", "FROM", "TO");

    private final RootCommand root;

    ShellCompleter(RootCommand root) {
        this.root = root;
    }

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
        for (String word : suggest(new ShellLine(root), line.words().subList(0, line.wordIndex()), line.word())) {
            candidates.add(
                    new Candidate(word, TerminalOutput.escape(word), null, null, null, null, !word.startsWith("/")));
        }
    }

    /**
     * Returns the completions of a word.
     *
     * @param top the top-level command, which receives the options among the earlier words
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    List<String> suggest(CommandEnvironment top, List<String> before, String word) {
        CommandLine parser = Cli.commandLine(top, top.console());
        parser.getCommandSpec().parser().collectErrors(true);
        parser.getSubcommands()
                .values()
                .forEach(each -> each.getCommandSpec().parser().collectErrors(true));
        ParseResult parsed = parser.parseArgs(ArgumentFiles.escapeData(before.toArray(String[]::new)));
        CommandSpec command = (parsed.hasSubcommand() ? parsed.subcommand() : parsed).commandSpec();
        OptionSpec previous = before.isEmpty() ? null : command.optionsMap().get(before.get(before.size() - 1));
        List<String> words = new ArrayList<>();
        if (previous != null && previous.arity().min() > 0 || before.contains("--")) {
            return words; // the word is an option's value or an external program
        } else if (word.startsWith("-")) {
            words.addAll(command.optionsMap().keySet());
        } else if (!parsed.hasSubcommand() || command.helpCommand()) {
            words.addAll(parser.getSubcommands().keySet());
            words.addAll(top.outlivesCommand() ? List.of("exit") : List.of("server", "backup"));
        } else if (expectsPath(command)) {
            words.addAll(word.startsWith("/") ? paths(word) : List.of("/"));
        }
        return words.stream().filter(each -> each.startsWith(word)).sorted().toList();
    }

    private static boolean expectsPath(CommandSpec command) {
        return command.positionalParameters().stream()
                .anyMatch(parameter -> PATH_LABELS.contains(parameter.paramLabel())
                        && parameter.originalStringValues().isEmpty());
    }

    /** Returns the existing paths that start with the typed text; empty if the service does not respond. */
    List<String> paths(String word) {
        int slash = word.lastIndexOf('/');
        String parent = slash <= 1 ? word.substring(0, slash + 1) : word.substring(0, slash);
        String prefix = word.substring(0, slash + 1);
        String typedPrefix = word.substring(slash + 1);
        try {
            BlockingClient service = root.service();
            FluxkeeperClient client = service.forReads();
            List<String> names = new ArrayList<>();
            if (!typedPrefix.isEmpty() && service.awaitNullable(client.raw().exists(word)) != null) {
                names.add(typedPrefix);
            }
            // Names are sorted, so listing from the typed prefix onwards returns the matches first.
            String after = typedPrefix.isEmpty() ? null : typedPrefix;
            names.addAll(service.await(client.raw().children(parent, after, NAMES_MAX, Freshness.local()))
                    .names());
            return names.stream()
                    .filter(name -> name.startsWith(typedPrefix))
                    .map(name -> prefix + name)
                    .toList();
        } catch (FluxkeeperException noAnswer) {
            return List.of();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }
}
