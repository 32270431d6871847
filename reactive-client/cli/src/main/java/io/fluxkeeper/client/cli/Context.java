package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.binary.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How to reach an ensemble, and as whom, under a name. Its values are called as the options that they stand for.
 *
 * @param values by key; none is a secret
 */
record Context(String name, SortedMap<String, String> values) {
    static final String CONNECT = "connect";
    static final String AUTH = "auth";
    static final String TOKEN_FILE = "token-file";
    static final String PASSWORD_FILE = "password-file";
    static final String PASSWORD_VARIABLE = "password-variable";

    /** In the order in which people read them. */
    static final List<String> KEYS = List.of(
            CONNECT, "tls", "ca", "cert", "key", "server-name", AUTH, PASSWORD_FILE, PASSWORD_VARIABLE, TOKEN_FILE);

    /** Those that name a file. */
    static final List<String> FILES = List.of("ca", "cert", "key", PASSWORD_FILE, TOKEN_FILE);

    /** Begins what is one of the ensemble's users. */
    private static final String USER = "user:";

    Context {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    @Nullable String get(String key) {
        return values.get(key);
    }

    /** The file that the key names; null for none. {@code ~/} is the home directory. */
    @Nullable Path file(String key) {
        String text = values.get(key);
        if (text == null) {
            return null;
        }
        return text.startsWith("~/") ? Path.of(System.getProperty("user.home"), text.substring(2)) : Path.of(text);
    }

    /** What {@code --auth} would say, with the password; null if it says nothing of that. Reads it where it is kept. */
    @Nullable String proof(Map<String, String> environment) {
        String auth = values.get(AUTH);
        if (auth == null) {
            return null;
        }
        String variable = values.get(PASSWORD_VARIABLE);
        if (variable != null) {
            String secret = environment.get(variable);
            if (secret == null || secret.isEmpty()) {
                throw wrong("the variable " + variable + ", which should have the password, is not set");
            }
            return auth + ":" + secret;
        }
        Path file = file(PASSWORD_FILE);
        if (file == null) {
            throw wrong("it has " + AUTH + " without " + PASSWORD_FILE + " or " + PASSWORD_VARIABLE);
        }
        try {
            String secret = TypedText.decode(Files.readAllBytes(file))
                    .lines()
                    .findFirst()
                    .orElse("");
            if (secret.isEmpty()) {
                throw wrong("the first line of " + file + ", which should have the password, is empty");
            }
            return auth + ":" + secret;
        } catch (IOException unreadable) {
            throw wrong(PASSWORD_FILE + ": " + file + " cannot be read");
        }
    }

    /** What is wrong with a value of that key; null for nothing. Never repeats what may be a password. */
    static @Nullable String whatIsWrongWith(String key, String value) {
        if (key.equals(AUTH)) {
            String name = value.startsWith(USER) ? value.substring(USER.length()) : value;
            return name.isEmpty() || name.indexOf(':') >= 0
                    ? AUTH + " is NAME or user:NAME; the password stays in the file that " + PASSWORD_FILE
                            + " names, or the variable that " + PASSWORD_VARIABLE + " names"
                    : null;
        }
        return key.equals("tls") && !value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")
                ? "tls is true or false, not '" + value + "'"
                : null;
    }

    private ContextException wrong(String what) {
        return new ContextException("context " + name + ": " + what);
    }
}
