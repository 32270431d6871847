package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.znode.IdentityFormat;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the keys, comments and errors that a conversion produces, and formats the YAML file. */
final class ConvertedConfig {
    /** Each key's value, as the YAML text that follows the colon. */
    private final Map<ConfigKey<?>, String> values = new HashMap<>();

    /** The literal values that a peer would accept. */
    final ConfigText literals = new ConfigText();

    private final List<String> notes = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();

    static boolean accepts(ConfigKey<?> key, String value) {
        try {
            Object _ = key.parser().apply(value);
            return true;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    /** Sets a key to a literal value. Records an error if a peer would reject the value. */
    void set(ConfigKey<?> key, Object value) {
        String text = value.toString();
        if (!accepts(key, text)) {
            refuse(key.name(), "\"" + text + "\" is not allowed; use " + key.allowed());
        } else {
            literals.set(key, text);
        }
        // Escape text that a peer would expand as a variable. ${NAME} is escaped by doubling the $. $NAME at the start
        // of a path segment has no escape syntax, so its $ is written as the default value of a variable.
        String escaped = text.replace("${", "$${")
                .replaceAll("(?<=^|/)\\$(?=[A-Za-z_])", Matcher.quoteReplacement("${DOLLAR_SIGN:$}"));
        if (!escaped.equals(text)) {
            note(key.name(), "$ is escaped, so that the peer does not expand it as a variable");
        }
        boolean plain = text.matches("[\\w/][\\w./,-]*") && !text.equalsIgnoreCase("null");
        setYaml(key, plain ? text : IdentityFormat.quote(escaped));
    }

    /** Sets a value that is already YAML, and may use variables or begin on the next line. */
    void setYaml(ConfigKey<?> key, String yaml) {
        values.put(key, yaml.startsWith("\n") ? yaml : " " + yaml);
    }

    /**
     * Sets the path of a required file. If the path is unknown, a placeholder is set instead, so that the peer cannot
     * start without the file.
     */
    void setFile(ConfigKey<Path> key, @Nullable String path, String source, String standIn) {
        set(key, path == null ? "/etc/fluxkeeper/" + standIn : path);
        if (path == null) {
            note(
                    source,
                    "not found, so " + key.name() + " is a placeholder; convert again with ZooKeeper's -D options");
        }
    }

    /** Formats a client command to suggest in a comment. Adds the options that the keys set so far require. */
    String command(String arguments) {
        String certificate = isRequired(ConfigKey.TLS_CLIENT_CERTIFICATES) ? " --cert FILE" : "";
        // --server-name is needed because the native port listens on loopback, which certificates rarely list.
        String tls = isRequired(ConfigKey.TLS_CLIENTS) ? " --ca FILE" + certificate + " --server-name NAME" : "";
        String token = values.containsKey(ConfigKey.REQUIRED) ? " --token-file DATA/operator.token" : "";
        String operator = values.containsKey(ConfigKey.SECRET) ? " --secret" + values.get(ConfigKey.SECRET) : token;
        return "`fluxkeeper " + arguments + operator + tls + "`";
    }

    private boolean isRequired(ConfigKey<?> key) {
        return values.getOrDefault(key, "").strip().equals("required");
    }

    void note(String subject, String text) {
        note(subject + ": " + text);
    }

    void note(String text) {
        notes.add("# " + TerminalOutput.escape(text.replaceAll("\\R", " ")));
    }

    List<String> refusals() {
        return refusals;
    }

    void refuse(String subject, String why) {
        refusals.add(subject + ": " + why);
    }

    /** @throws IllegalArgumentException if any key could not be converted; the message lists all errors */
    List<String> lines() {
        if (!refusals.isEmpty()) {
            throw new IllegalArgumentException(String.join(". ", refusals));
        }
        Map<String, String> sections = new LinkedHashMap<>();
        for (ConfigKey<?> key : ConfigKey.all()) {
            String value = values.get(key);
            if (value != null) {
                String[] path = key.name().split("\\.", 2);
                sections.merge(path[0], path.length == 1 ? value : "\n  " + path[1] + ":" + value, String::concat);
            }
        }
        return Stream.concat(
                        sections.entrySet().stream()
                                .flatMap(section -> (section.getKey() + ":" + section.getValue()).lines()),
                        notes.stream())
                .toList();
    }
}
