package io.fluxkeeper.client.options;

import io.fluxkeeper.core.binary.TextFileDecoder;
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
 * A named connection profile: addresses, TLS files and user. Keys are named after the options they stand for.
 *
 * @param values the settings by key; they never contain a secret
 */
public record Context(String name, SortedMap<String, String> values) {
    public static final String CONNECT = "connect";
    public static final String AUTH = "auth";
    public static final String TOKEN_FILE = "token-file";
    public static final String SECRET = "secret";
    public static final String SECRET_VARIABLE = "FLUXKEEPER_SECRET_FILE";
    public static final String PASSWORD_FILE = "password-file";
    public static final String PASSWORD_VARIABLE = "password-variable";

    /** All keys, in display order. */
    public static final List<String> KEYS = List.of(
            CONNECT,
            "tls",
            "ca",
            "cert",
            "key",
            "server-name",
            AUTH,
            PASSWORD_FILE,
            PASSWORD_VARIABLE,
            TOKEN_FILE,
            SECRET);

    /** The keys whose values are file names. */
    public static final List<String> FILES = List.of("ca", "cert", "key", PASSWORD_FILE, TOKEN_FILE, SECRET);

    /** Maps option names to the environment variables that can also set them. */
    public static final Map<String, String> VARIABLES = Map.of(
            CONNECT,
            "FLUXKEEPER_CONNECT",
            AUTH,
            "FLUXKEEPER_AUTH",
            "ca",
            "FLUXKEEPER_CA",
            "cert",
            "FLUXKEEPER_CERT",
            "key",
            "FLUXKEEPER_KEY");

    /** The prefix that selects the {@code user} scheme instead of {@code digest}. */
    public static final String USER = "user:";

    public Context {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    public @Nullable String get(String key) {
        return values.get(key);
    }

    /** Returns the file that the key names, or null if it is not set. Expands a leading {@code ~/}. */
    public @Nullable Path file(String key) {
        String text = values.get(key);
        if (text == null) {
            return null;
        }
        return text.startsWith("~/") ? Path.of(System.getProperty("user.home"), text.substring(2)) : Path.of(text);
    }

    /** Builds the {@code --auth} value, reading the password from its file or variable. Null if auth is not set. */
    public @Nullable String credential(Map<String, String> environment) {
        String auth = values.get(AUTH);
        if (auth == null) {
            return null;
        }
        String variable = values.get(PASSWORD_VARIABLE);
        if (variable != null) {
            String secret = environment.get(variable);
            if (secret == null || secret.isEmpty()) {
                throw error("the environment variable " + variable + ", which must hold the password, is not set");
            }
            return auth + ":" + secret;
        }
        Path file = file(PASSWORD_FILE);
        if (file == null) {
            throw error(AUTH + " is set, so the context must also set " + PASSWORD_FILE + " or " + PASSWORD_VARIABLE);
        }
        try {
            String secret = TextFileDecoder.decode(Files.readAllBytes(file))
                    .lines()
                    .findFirst()
                    .orElse("");
            if (secret.isEmpty()) {
                throw error("the first line of the password file " + file + " is empty");
            }
            return auth + ":" + secret;
        } catch (IOException unreadable) {
            throw error(PASSWORD_FILE + ": " + file + " cannot be read");
        }
    }

    /** Returns an error message, or null if the value is valid. The message never echoes a possible password. */
    public static @Nullable String validate(String key, String value) {
        if (key.equals(AUTH)) {
            String name = value.replaceFirst("^(user|digest):", "");
            return name.isEmpty() || name.indexOf(':') >= 0
                    ? AUTH + " must be NAME, user:NAME or digest:NAME; supply the password with " + PASSWORD_FILE
                            + " or " + PASSWORD_VARIABLE
                    : null;
        }
        return key.equals("tls") && !value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")
                ? "tls must be true or false, not '" + value + "'"
                : null;
    }

    private ContextException error(String what) {
        return new ContextException("context " + name + ": " + what);
    }
}
