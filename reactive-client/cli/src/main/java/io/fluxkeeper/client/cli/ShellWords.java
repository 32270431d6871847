package io.fluxkeeper.client.cli;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Splits a line of the shell into words, as Bash does. Blanks separate words, except in quotes. Outside quotes, a
 * backslash escapes any character. In double quotes it escapes only the characters of {@link #ESCAPED}, and in single
 * quotes it is literal. An empty pair of quotes is an empty word. A line that starts with {@code #} is a comment. Unlike in Bash, a JSON object or array is one word and keeps its quotes.
 */
final class ShellWords {
    private static final char NONE = 0;

    /** The characters that can be escaped in double quotes: those of Bash, plus the single quote. */
    private static final String ESCAPED = "\\\"'$`";

    private static final String COMMENT = "#";

    /** Matches a word that was meant as JSON: it starts with a bracket, and a key or value starts with a quote. */
    private static final Pattern LIKE_JSON = Pattern.compile("[{\\[](\\S*?[{\\[:,])?[\"']");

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
        int start = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            start = inWord ? start : i;
            int json = inWord ? 0 : jsonLength(line, i);
            if (json > 0) {
                words.add(line.substring(i, i + json));
                i += json - 1;
            } else if (c == '\\' && i + 1 < line.length() && isEscapable(quote, line.charAt(i + 1))) {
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
                words.add(checked(word.toString(), line, start));
                word.setLength(0);
                inWord = false;
            }
        }
        if (quote != NONE) {
            throw new IllegalArgumentException("missing closing quote in command: " + line);
        }
        if (inWord) {
            words.add(checked(word.toString(), line, start));
        }
        return words;
    }

    private static boolean isEscapable(char quote, char next) {
        return quote == NONE || quote == '"' && ESCAPED.indexOf(next) >= 0;
    }

    /** Returns the length of the JSON object or array that forms a whole word at this index; 0 if there is none. */
    private static int jsonLength(String line, int start) {
        if (line.charAt(start) != '{' && line.charAt(start) != '[') {
            return 0;
        }
        try (JsonParser json = new JsonFactory().createParser(line.substring(start))) {
            json.nextToken();
            json.skipChildren();
            int end = start + (int) json.currentLocation().getCharOffset();
            return end == line.length() || Character.isWhitespace(line.charAt(end)) ? end - start : 0;
        } catch (IOException notJson) {
            return 0;
        }
    }

    /** Rejects mistyped JSON, which would silently lose its quotes. */
    private static String checked(String word, String line, int start) {
        if (LIKE_JSON.matcher(line).region(start, line.length()).lookingAt() && jsonLength(word, 0) == 0) {
            throw new IllegalArgumentException("the word at column " + (start + 1)
                    + " is not valid JSON, and would lose its quotes; correct it, or quote all of it");
        }
        return word;
    }
}
