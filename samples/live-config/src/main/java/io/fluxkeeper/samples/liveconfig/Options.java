package io.fluxkeeper.samples.liveconfig;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The command-line options.
 *
 * @param port the HTTP port, or 0 for any free port
 * @param peers the peers as {@code HOST:PORT}, or empty to start an embedded ensemble
 * @param name this instance's member name, or null to derive one from the port
 */
record Options(int port, List<String> peers, @Nullable String name) {
    static final String USAGE = """
            usage: java -jar live-config.jar [--port PORT] [--connect HOST:PORT,...] [--name NAME]
              --port     the port of the web page on 127.0.0.1; a free port by default
              --connect  the peers of a running ensemble; by default three are started in this process
              --name     the name of this instance in the member list""";

    private static final int PORT_MAX = 65_535;
    private static final Pattern PEER = Pattern.compile("\\S+:\\d+");

    /**
     * Parses the command-line arguments.
     *
     * @throws IllegalArgumentException if an argument is invalid
     */
    static Options of(String... args) {
        Options options = new Options(0, List.of(), null);
        Iterator<String> rest = Arrays.asList(args).iterator();
        while (rest.hasNext()) {
            String[] option = rest.next().split("=", 2);
            options = switch (option[0]) {
                case "--port" -> new Options(port(value(option, rest)), options.peers, options.name);
                case "--connect" -> new Options(options.port, peers(value(option, rest)), options.name);
                case "--name" -> new Options(options.port, options.peers, name(value(option, rest)));
                default ->
                    throw new IllegalArgumentException(
                            "unknown option " + option[0] + "; the options are --port, --connect and --name");
            };
        }
        return options;
    }

    private static String value(String[] option, Iterator<String> rest) {
        if (option.length == 2) {
            return option[1];
        }
        if (!rest.hasNext()) {
            throw new IllegalArgumentException(option[0] + " needs a value");
        }
        return rest.next();
    }

    private static int port(String text) {
        try {
            int port = Integer.parseInt(text);
            if (port >= 0 && port <= PORT_MAX) {
                return port;
            }
        } catch (NumberFormatException noNumber) {
            // Reported below.
        }
        throw new IllegalArgumentException("--port must be 0 to " + PORT_MAX + ", not " + text);
    }

    private static List<String> peers(String text) {
        List<String> peers = List.of(text.split(","));
        for (String peer : peers) {
            if (!PEER.matcher(peer).matches()) {
                throw new IllegalArgumentException("--connect must be HOST:PORT,..., not " + text);
            }
        }
        return peers;
    }

    private static String name(String text) {
        if (text.isBlank() || text.indexOf('/') >= 0) {
            throw new IllegalArgumentException("--name must be a name without a slash, not \"" + text + "\"");
        }
        return text;
    }
}
