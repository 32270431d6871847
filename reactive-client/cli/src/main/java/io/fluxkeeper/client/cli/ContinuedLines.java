package io.fluxkeeper.client.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/**
 * Joins a line of the shell that ends in a lone backslash with the next. The backslash is a value instead, as in
 * {@code put /separator \}, if no arguments follow it: at the end of the input, or before an empty line, a comment or a command
 * that is not indented further.
 */
final class ContinuedLines {
    /** A backslash at the end of a word stays literal, as in {@code C:\}. */
    private static final Pattern CONTINUED = Pattern.compile("\\s*[^#\\s].*\\s\\\\");

    /** The terminal or a pipe. */
    interface Source {
        /** @return the next line, or null at end of input */
        @Nullable String next() throws IOException, InterruptedException;
    }

    private final Source source;
    private @Nullable String ahead;
    private boolean ended;
    private int number;

    ContinuedLines(Source source) {
        this.source = source;
    }

    /** The number of the line on which the latest command ends. */
    int number() {
        return number;
    }

    /** Returns the next command, or null at end of input. */
    @Nullable String next() throws IOException, InterruptedException {
        String line = peek();
        while (line != null) {
            ahead = null;
            number++;
            String following = CONTINUED.matcher(line).matches() ? peek() : null;
            if (following == null || !continues(line, following)) {
                break;
            }
            line = line.substring(0, line.length() - 1) + following;
        }
        return line;
    }

    private @Nullable String peek() throws IOException, InterruptedException {
        if (ahead == null && !ended) {
            ahead = source.next();
            ended = ahead == null;
        }
        return ahead;
    }

    private static boolean continues(String line, String following) {
        String word = following.strip().split("\\s", 2)[0];
        return !word.isEmpty()
                && (indentation(following) > indentation(line) || !word.startsWith("#") && !isCommand(word));
    }

    private static int indentation(String line) {
        return line.length() - line.stripLeading().length();
    }

    private static boolean isCommand(String word) {
        return ShellCommand.EXIT_WORDS.contains(word)
                || CommandList.TYPES.stream()
                        .map(type -> Objects.requireNonNull(type.getAnnotation(Command.class)))
                        .anyMatch(command -> command.name().equals(word)
                                || List.of(command.aliases()).contains(word));
    }
}
