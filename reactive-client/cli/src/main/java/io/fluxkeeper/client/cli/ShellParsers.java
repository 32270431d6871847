package io.fluxkeeper.client.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import picocli.CommandLine;

/**
 * Runs the lines of a shell. Building a parser takes several times as long as a request, so lines with the same command and the same options
 * share one. Not thread-safe.
 */
final class ShellParsers {
    private static final int PARSERS_MAX = 64;

    /** A parser keeps its command object, so these must have no state besides their arguments. */
    private static final Set<String> REUSABLE = Set.of("create", "set", "put", "get", "stat", "delete");

    private final RootCommand root;
    private final SequencedMap<List<String>, CommandLine> parsers = new LinkedHashMap<>();

    ShellParsers(RootCommand root) {
        this.root = root;
    }

    /** Returns the exit code. */
    int run(List<String> words) {
        String[] args = words.toArray(String[]::new);
        if (!REUSABLE.contains(words.getFirst())
                || words.stream().anyMatch(word -> word.startsWith("@"))) { // a file may hold any options
            return Cli.execute(new ShellLine(root), root.console(), args);
        }
        if (parsers.size() > PARSERS_MAX) {
            parsers.pollFirstEntry();
        }
        // picocli does not reset a group of options that the next line lacks.
        List<String> shape = words.stream()
                .map(word -> word.startsWith("-") || REUSABLE.contains(word) ? word : "")
                .toList();
        return parsers.computeIfAbsent(shape, _ -> Cli.commandLine(new ShellLine(root), root.console(), args))
                .execute(ArgumentFiles.escapeData(args));
    }
}
