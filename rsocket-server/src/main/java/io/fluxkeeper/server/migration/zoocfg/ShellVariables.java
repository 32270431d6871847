package io.fluxkeeper.server.migration.zoocfg;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows the variable assignments of shell scripts without running them. A part of a value that only a shell could determine keeps its dollar sign or backquote. */
final class ShellVariables {
    /** Bounds a value that refers to itself again and again. */
    private static final int VALUE_CHARACTERS_MAX = 1 << 20;

    private static final String QUOTED = "'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"";
    private static final Pattern TOKEN = Pattern.compile(
            "#[^\n]*+|&&|\\|\\||[;&|()\n]|(?:" + QUOTED
                    + "|\\\\.|`[^`]*+`|\\$\\([^)]*+\\)|\\$\\{[^}]*+}|[^\\s;&|()])++",
            Pattern.DOTALL);
    private static final Pattern ASSIGNMENT = Pattern.compile("([A-Za-z_]\\w*)(\\+?)=(.*)", Pattern.DOTALL);
    private static final Pattern PART = Pattern.compile(QUOTED + "|[^'\"]++|.", Pattern.DOTALL);
    private static final Pattern REFERENCE = Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)(?::?[-=]([^}]*))?})");

    private final Map<String, String> values = new LinkedHashMap<>();
    private final Predicate<String> startsEmpty;
    private final BinaryOperator<String> either;

    /** The number of open conditions, loops and functions. */
    private int depth;

    /** Whether the current command follows {@code &&} or {@code ||}. */
    private boolean chained;

    /**
     * @param startsEmpty whether a variable counts as empty, instead of unknown, until a script sets it
     * @param either combines the old and the new value of an assignment that may not run
     */
    ShellVariables(Predicate<String> startsEmpty, BinaryOperator<String> either) {
        this.startsEmpty = startsEmpty;
        this.either = either;
    }

    Map<String, String> values() {
        return values;
    }

    /** @throws IllegalArgumentException if the script can set variables in a way that this class does not follow */
    void read(String script) {
        List<String> command = new ArrayList<>();
        Matcher token = TOKEN.matcher(script.replaceAll("\\R", "\n").replace("\\\n", "") + "\n");
        while (token.find()) {
            String word = token.group();
            if (word.matches("[;&|()\n]+")) {
                // A chain continues on the next line if its operator ends the line.
                boolean continues = word.length() == 2 || chained && command.isEmpty();
                run(command);
                command.clear();
                chained = continues;
            } else if (!word.startsWith("#") && (!command.isEmpty() || !isKeyword(word))) {
                command.add(word);
            }
        }
    }

    private boolean isKeyword(String word) {
        if (word.matches("if|case|for|while|until|\\{")) {
            depth++;
        } else if (word.matches("fi|esac|done|}")) {
            depth = Math.max(0, depth - 1);
        } else {
            return word.matches("then|elif|else|do|export|readonly|declare|typeset|local");
        }
        return true;
    }

    private void run(List<String> command) {
        String name = command.isEmpty() ? "" : command.get(0);
        if (name.matches("\\.|source|eval|function|return|read")) {
            throw new IllegalArgumentException("it uses the shell command '" + name + "'");
        }
        for (String word : command) {
            Matcher assignment = ASSIGNMENT.matcher(word);
            if (assignment.matches()) {
                String variable = assignment.group(1);
                assign(
                        variable,
                        (assignment.group(2).isEmpty() ? "" : values.getOrDefault(variable, ""))
                                + evaluate(assignment.group(3)));
            } else if (name.equals("unset") && values.containsKey(word)) {
                assign(word, "");
            } else if (word.contains("-D")) {
                throw new IllegalArgumentException("it has a -D option outside a plain assignment");
            }
        }
    }

    private void assign(String variable, String value) {
        values.put(variable, depth > 0 || chained ? either.apply(values.getOrDefault(variable, ""), value) : value);
    }

    private String evaluate(String word) {
        StringBuilder value = new StringBuilder();
        Matcher part = PART.matcher(word);
        while (part.find()) {
            String text = part.group();
            boolean quoted = text.length() > 1 && (text.startsWith("'") || text.startsWith("\""));
            Matcher reference = REFERENCE.matcher(quoted ? text.substring(1, text.length() - 1) : text);
            while (!text.startsWith("'") && reference.find()) {
                reference.appendReplacement(value, Matcher.quoteReplacement(resolve(reference)));
                if (value.length() > VALUE_CHARACTERS_MAX) {
                    throw new IllegalArgumentException(
                            "a variable has more than " + VALUE_CHARACTERS_MAX + " characters");
                }
            }
            reference.appendTail(value);
        }
        return value.toString();
    }

    private String resolve(Matcher reference) {
        String name = Objects.requireNonNullElse(reference.group(1), reference.group(2));
        String value = values.getOrDefault(name, startsEmpty.test(name) ? "" : "$" + name);
        return value.isEmpty() && reference.group(3) != null ? reference.group(3) : value;
    }
}
