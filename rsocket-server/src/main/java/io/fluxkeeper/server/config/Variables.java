package io.fluxkeeper.server.config;

import io.fluxkeeper.link.process.SystemText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Expands environment variables in a value, as Docker Compose and Spring do. {@code ${NAME}} is replaced by the
 * variable's value. {@code ${NAME:default}} and {@code ${NAME:-default}} also give a default for an unset or empty
 * variable. {@code $NAME} is expanded only at the start of a value or of a path segment. Any other dollar sign is
 * literal, and {@code $${NAME}} escapes a reference.
 */
final class Variables {
    private static final String NAME = "[A-Za-z_][A-Za-z0-9_]*";
    private static final Pattern REFERENCE = Pattern.compile(
            "\\$(?<literal>\\$(?=\\{))" // $${ is an escaped ${
                    + "|\\$\\{(?<braced>" + NAME + ")(?::-?(?<otherwise>[^}]*))?}"
                    + "|(?<=^|/)\\$(?<bare>" + NAME + ")"
                    + "|\\$\\{[^}]*}?");

    private Variables() {}

    /** @throws IllegalArgumentException if a variable is not set, or a reference is malformed */
    static String expand(String text, Map<String, String> environment) {
        if (text.indexOf('$') < 0) {
            return text;
        }
        StringBuilder expanded = new StringBuilder();
        Matcher reference = REFERENCE.matcher(text);
        while (reference.find()) {
            reference.appendReplacement(expanded, Matcher.quoteReplacement(value(reference, environment)));
        }
        return reference.appendTail(expanded).toString();
    }

    /** Returns the names of the variables that the text refers to. */
    static List<String> namesIn(String text) {
        List<String> names = new ArrayList<>();
        for (Matcher reference = REFERENCE.matcher(text); reference.find(); ) {
            Stream.of("bare", "braced")
                    .map(reference::group)
                    .filter(Objects::nonNull)
                    .forEach(names::add);
        }
        return names;
    }

    private static String value(Matcher reference, Map<String, String> environment) {
        if (reference.group("literal") != null) {
            return "$";
        }
        String bare = reference.group("bare");
        String name = bare == null ? reference.group("braced") : bare;
        if (name == null) {
            throw new IllegalArgumentException(reference.group()
                    + " is not a valid environment variable reference; write ${NAME} or ${NAME:default}");
        }
        String value = environment.get(name);
        if (value != null) {
            SystemText.requireIntact(value, "the environment variable " + name);
        }
        @Nullable String defaultValue = reference.group("otherwise");
        if (defaultValue != null) {
            return value == null || value.isEmpty() ? defaultValue : value;
        }
        if (value == null) {
            throw new IllegalArgumentException("the environment variable " + name + " is not set");
        }
        return value;
    }
}
