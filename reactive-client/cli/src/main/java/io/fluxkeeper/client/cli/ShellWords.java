package io.fluxkeeper.client.cli;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line of the shell into words, as Bash does. Blanks separate words, except in quotes. Outside quotes, a
 * backslash escapes any character. In double quotes it escapes only the characters of {@link #ESCAPED}, and in single
 * quotes it is literal. An empty pair of quotes is an empty word. A line that starts with {@code #} is a comment.
 */
final class ShellWords {
    private static final char NONE = 0;

    /** The characters that can be escaped in double quotes: those of Bash, plus the single quote. */
    private static final String ESCAPED = "\\\"'$`";

    private static final String COMMENT = "#";

    private ShellWords() {}

    /** @throws IllegalArgumentException for a quote that is not closed */
    static List<String> of(String line) {
        List<String> words = new ArrayList<>();
        if (line.stripLeading().startsWith(COMMENT)) {
            return words;
        }
        StringBuilder word = new StringBuilder();
        boolean inWord = false;
        char quote = NONE;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '\\' && i + 1 < line.length() && isEscapable(quote, line.charAt(i + 1))) {
                word.append(line.charAt(++i));
                inWord = true;
            } else if (quote != NONE) {
                if (c == quote) {
                    quote = NONE;
                } else {
                    word.append(c);
                }
            } else if (c == '"' || c == '\'') {
                quote = c;
                inWord = true;
            } else if (!Character.isWhitespace(c)) {
                word.append(c);
                inWord = true;
            } else if (inWord) {
                words.add(word.toString());
                word.setLength(0);
                inWord = false;
            }
        }
        if (quote != NONE) {
            throw new IllegalArgumentException("missing closing quote in command: " + line);
        }
        if (inWord) {
            words.add(word.toString());
        }
        return words;
    }

    private static boolean isEscapable(char quote, char next) {
        return quote == NONE || quote == '"' && ESCAPED.indexOf(next) >= 0;
    }
}
