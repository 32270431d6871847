package io.fluxkeeper.server.migration.zoocfg;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the system properties that ZooKeeper's start scripts give to the server, as opposed to its clients. */
final class ServerOptions {
    /** Stands for a value that only running the scripts would reveal. */
    private static final String UNKNOWN = "$?";

    private static final String DEBIAN_SCRIPT = "environment";

    /** The variables that reach the server's JVM through {@code zkServer.sh}; a later one overrides an earlier one. */
    private static final List<String> VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "SERVER_JVMFLAGS", "JVMFLAGS", "_JAVA_OPTIONS");

    private static final String DEBIAN_VARIABLE = "JAVA_OPTS";
    private static final String CLIENT_VARIABLE = "CLIENT_JVMFLAGS";

    private static final Pattern FLAG =
            Pattern.compile("(?<![\\w-])-D([\\w.-]+)=(?:\\\\?([\"'])(.*?)\\\\?\\2|([^\\s\"']*))");
    private static final Pattern UNKNOWN_OPTIONS =
            Pattern.compile("(?<!\\S)([$`@]|-XX:VMOptionsFile=|-D[\\w.-]*[$`])\\S*");

    private final ShellVariables variables =
            new ShellVariables(name -> VARIABLES.contains(name) || name.equals(DEBIAN_VARIABLE), ServerOptions::either);
    private final List<String> scripts = new ArrayList<>();
    private boolean debian;

    /** Returns the scripts that exist for this {@code zoo.cfg}, in the order in which they run. */
    static List<Path> scriptsOf(Path file) {
        List<Path> scripts = new ArrayList<>(List.of(file.resolveSibling(DEBIAN_SCRIPT)));
        Path above = file.toAbsolutePath().resolveSibling("..").normalize();
        if (above.endsWith("etc/zookeeper")) {
            scripts.add(above.resolveSibling("default/zookeeper"));
        }
        scripts.add(file.resolveSibling("zookeeper-env.sh"));
        scripts.add(file.resolveSibling("java.env"));
        return scripts.stream().filter(Files::isRegularFile).toList();
    }

    /** Whether a property's value depends on running the scripts. */
    static boolean isUnknown(String value) {
        return value.contains("$") || value.contains("`");
    }

    void read(Path script, String text) {
        scripts.add(script.toString());
        debian |= script.endsWith(DEBIAN_SCRIPT);
        try {
            variables.read(text);
        } catch (IllegalArgumentException unclear) {
            throw cannotKnow(script + " cannot be followed, because " + unclear.getMessage());
        }
    }

    Map<String, String> properties() {
        Map<String, String> server = new TreeMap<>();
        VARIABLES.forEach(name -> server.putAll(serverFlags(name)));
        if (debian) {
            // Debian's service and zkServer.sh read different variables, and either may have started the server.
            serverFlags(DEBIAN_VARIABLE)
                    .forEach((name, value) ->
                            server.merge(name, value, (one, other) -> one.equals(other) ? one : UNKNOWN));
        }
        Map<String, String> client = flags(variables.values().getOrDefault(CLIENT_VARIABLE, ""));
        // A service unit or a wrapper may pass any other variable to the server.
        variables
                .values()
                .values()
                .forEach(options -> flags(options).forEach((name, value) -> {
                    if (!value.equals(client.get(name))) {
                        server.putIfAbsent(name, UNKNOWN);
                    }
                }));
        return server;
    }

    private Map<String, String> serverFlags(String variable) {
        String options = variables.values().getOrDefault(variable, "");
        Matcher unknown = UNKNOWN_OPTIONS.matcher(options);
        if (unknown.find()) {
            throw cannotKnow(variable + " includes " + unknown.group() + " in " + String.join(" or ", scripts));
        }
        return flags(options);
    }

    private static Map<String, String> flags(String options) {
        Map<String, String> flags = new TreeMap<>();
        FLAG.matcher(options)
                .results()
                .forEach(flag -> flags.put(flag.group(1), flag.group(3) == null ? flag.group(4) : flag.group(3)));
        return flags;
    }

    /** Combines two possible values of a variable, so that everything in which they differ is unknown. */
    private static String either(String one, String other) {
        String both = (one + " " + other).strip();
        if (!both.startsWith("-")) {
            return one.equals(other) ? one : UNKNOWN;
        }
        Map<String, String> first = flags(one);
        Map<String, String> second = flags(other);
        return flags(both).keySet().stream()
                .filter(name -> !Objects.equals(first.get(name), second.get(name)))
                .map(name -> " -D" + name + "=" + UNKNOWN)
                .collect(Collectors.joining("", other.contains(one) ? other : both, ""));
    }

    private static IllegalArgumentException cannotKnow(String why) {
        return new IllegalArgumentException("the server's options may restrict access, but are unknown: " + why
                + ". Pass --ignore-scripts and the -D options of the running server, which ps shows");
    }
}
