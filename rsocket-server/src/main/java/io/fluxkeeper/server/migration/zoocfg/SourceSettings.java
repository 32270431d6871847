package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.core.binary.TextFileDecoder;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The effective settings of a ZooKeeper server, by their names in {@code zoo.cfg}. As in ZooKeeper, the file overrides
 * system properties. Reading a key marks it as handled.
 */
final class SourceSettings {
    static final String JAAS = "java.security.auth.login.config";
    static final String PREFIX = "zookeeper.";

    private static final long FILE_BYTES_MAX = 1 << 20;

    /** The system properties that affect ZooKeeper although they do not start with {@code zookeeper.}. */
    private static final Pattern UNPREFIXED = Pattern.compile(
            "jute\\.maxbuffer|readonlymode\\.enabled|znode\\..*|java\\.security\\..*|jdk\\.tls\\..*|com\\.sun\\.net\\.ssl\\..*");

    /**
     * The keys that ZooKeeper reads only from the file. The conversion also ignores them as system properties, so that
     * it opens no port that ZooKeeper kept closed.
     */
    private static final Pattern FILE_ONLY =
            Pattern.compile("(secureC|c)lientPort(Address)?|server\\.\\d+|portUnification"
                    + "|quorumListenOnAllIPs|metricsProvider\\..*|maxClientCnxns|tickTime|m..SessionTimeout");

    private final SortedMap<String, String> values = new TreeMap<>();
    private final Set<String> handled = new HashSet<>();

    /** The keys whose values only running the start scripts would reveal. */
    private final Set<String> unexpanded = new HashSet<>();

    private final List<Path> files = new ArrayList<>();

    SourceSettings(Path file, Map<String, String> systemProperties, List<Path> scripts) throws IOException {
        ServerOptions options = new ServerOptions();
        for (Path script : scripts) {
            options.read(script, read(script));
        }
        options.properties().forEach((name, value) -> putProperty(name, value, ServerOptions.isUnknown(value)));
        systemProperties.forEach((name, value) -> putProperty(name, value, false));
        readProperties(file);
        String dynamic = text("dynamicConfigFile");
        if (dynamic != null) {
            Path named = file.resolveSibling(dynamic);
            Path copied = file.resolveSibling(String.valueOf(named.getFileName()));
            readProperties(!Files.exists(named) && Files.exists(copied) ? copied : named);
        }
        if (names("dataDir|clientPort|secureClientPort|server\\.\\d+").isEmpty()) {
            throw new IOException(file + " is not a zoo.cfg: it has no dataDir=, clientPort= or server.1= line");
        }
    }

    private void putProperty(String property, String value, boolean needsShell) {
        boolean prefixed = property.startsWith(PREFIX);
        String name = prefixed ? property.substring(PREFIX.length()) : property;
        if (prefixed
                ? !FILE_ONLY.matcher(name).matches()
                : UNPREFIXED.matcher(name).matches()) {
            put(name, value);
            if (needsShell) {
                unexpanded.add(name);
            }
        }
    }

    private void readProperties(Path file) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(read(file)));
        for (String name : properties.stringPropertyNames()) {
            // Reject stray characters, such as a no-break space. The key would not be recognized, and an access
            // restriction could be lost.
            if (!name.trim().matches("\\p{Graph}*")) {
                throw new IOException(file + ": the key \"" + name + "\" has an invisible or non-ASCII character");
            }
            put(name.trim(), properties.getProperty(name));
        }
    }

    private void put(String name, String value) {
        values.put(name, value.trim());
        unexpanded.remove(name);
    }

    private String read(Path file) throws IOException {
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException(file + " is too large to be a configuration file");
        }
        files.add(file);
        byte[] bytes = Files.readAllBytes(file);
        try {
            return TextFileDecoder.decode(bytes);
        } catch (CharacterCodingException notUnicode) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    List<Path> files() {
        return files;
    }

    List<String> names(String regex) {
        return values.keySet().stream()
                .filter(Pattern.compile(regex).asMatchPredicate())
                .toList();
    }

    List<String> unhandled() {
        return values.keySet().stream().filter(name -> !handled.contains(name)).toList();
    }

    /** Returns the key's value, or null if the key is absent or empty. */
    @Nullable String text(String name) {
        if (unexpanded.contains(name)) {
            throw new IllegalArgumentException(
                    name + " is set with a shell variable, under a condition, or perhaps not for the server;"
                            + " pass the running server's value, which may be empty, as -D"
                            + (UNPREFIXED.matcher(name).matches() ? "" : PREFIX) + name + "=VALUE");
        }
        handled.add(name);
        String value = values.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    String text(String name, String absent) {
        return Objects.requireNonNullElse(text(name), absent);
    }

    /** Returns the key's value, which must be one of the choices. The first choice is the default. */
    String choice(String name, String... choices) {
        String value = text(name, choices[0]);
        return Stream.of(choices)
                .filter(value::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> invalid(name, String.join(" or ", choices)));
    }

    boolean flag(String name) {
        return choice(name, "false", "true").equals("true");
    }

    /**
     * Returns the key's number, or {@code absent} if the key is missing or -1. In ZooKeeper, -1 selects the default.
     */
    int number(String name, int absent) {
        String value = text(name, "-1");
        try {
            int number = value.startsWith("0x") ? Integer.decode(value) : Integer.parseInt(value);
            if (number < -1) {
                throw invalid(name, "0 or more");
            }
            return number == -1 ? absent : number;
        } catch (NumberFormatException malformed) {
            throw invalid(name, "a whole number");
        }
    }

    List<String> list(String name) {
        return Stream.of(text(name, "").split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    IllegalArgumentException invalid(String name, String expected) {
        return new IllegalArgumentException(name + " must be " + expected + ", not \"" + values.get(name) + "\"");
    }
}
