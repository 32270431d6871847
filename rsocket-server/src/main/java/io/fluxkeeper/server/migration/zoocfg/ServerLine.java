package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code server.N} line. If the line lists several addresses, only the first is kept.
 *
 * @param clients the bind address after the semicolon; null if there is none
 */
record ServerLine(
        int id, HostPort quorum, boolean observer, @Nullable HostPort clients) {
    static final String ALL_ADDRESSES = "0.0.0.0";

    private static final String HOST = "\\[[\\w:.%]+]|[\\w.-]+";
    private static final Pattern FORMAT = Pattern.compile("(?i)(?<host>" + HOST + "):(?<port>\\d{1,5})(:\\d+)?"
            + "(\\|(" + HOST + "):\\d+:\\d+)*(:(?<role>participant|observer))?"
            + "(;((?<address>" + HOST + "):)?(?<clients>\\d{1,5}))?");

    static ServerLine parse(SourceSettings source, String name) {
        Matcher line = FORMAT.matcher(source.text(name, ""));
        if (!line.matches()) {
            throw source.invalid(name, "HOST:PORT:PORT[:ROLE][;[ADDRESS:]PORT]");
        }
        String id = name.substring(name.indexOf('.') + 1);
        if (!ConvertedConfig.accepts(ConfigKey.ID, id)) {
            throw new IllegalArgumentException(
                    name + ": ids must be 1 to 255; renumber the servers in a copy of zoo.cfg, and pass --id");
        }
        String clients = line.group("clients");
        return new ServerLine(
                Integer.parseInt(id),
                address(line.group("host"), Integer.parseInt(line.group("port"))),
                "observer".equalsIgnoreCase(line.group("role")),
                clients == null ? null : address(line.group("address"), Integer.parseInt(clients)));
    }

    /** Builds an address. As in ZooKeeper, a missing host means all local addresses. */
    static HostPort address(@Nullable String host, int port) {
        return new HostPort(host == null ? ALL_ADDRESSES : host.replaceFirst("^\\[(.*)]$", "$1"), port);
    }

    static boolean isWildcard(HostPort address) {
        return address.host().matches("[0.:]+");
    }

    static boolean isLoopback(HostPort address) {
        return address.host().matches("localhost|127\\.[\\d.]+|[0:]+1");
    }
}
