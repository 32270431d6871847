package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the addresses and limits of the client and HTTP ports. An absent key means ZooKeeper's default. */
record PortConversion(SourceSettings source, ConvertedConfig target) {
    static final int ADMIN_PORT = 8080;
    static final int METRICS_PORT = 7000;
    private static final int CONNECTIONS_PER_ADDRESS = 60;

    /** @param ofServerLine the client address in this server's {@code server.N} line, or null */
    void convert(@Nullable HostPort ofServerLine) {
        clientPorts(unlessZero("the client port of the server line", ofServerLine));
        words();
        limits();
        admin();
    }

    private void clientPorts(@Nullable HostPort ofServerLine) {
        HostPort ofKeys = address("clientPort");
        if (ofKeys != null
                && ofServerLine != null
                && (ofKeys.port() != ofServerLine.port()
                        || (!ServerLine.isWildcard(ofKeys) && ServerLine.isWildcard(ofServerLine)))) {
            target.refuse("clientPort", ofKeys + " differs from " + ofServerLine + " in the server's line; remove one");
        }
        HostPort plain =
                ofServerLine == null || (ofKeys != null && !ServerLine.isWildcard(ofKeys)) ? ofKeys : ofServerLine;
        HostPort secure = address("secureClientPort");
        target.set(ConfigKey.ZOOKEEPER_PORT, plain == null ? "off" : plain.port());
        if (plain != null) {
            target.set(ConfigKey.ZOOKEEPER_ADDRESS, plain.host());
        }
        if (secure != null) {
            target.set(ConfigKey.ZOOKEEPER_SECURE_PORT, secure.port());
            target.set(ConfigKey.ZOOKEEPER_SECURE_ADDRESS, secure.host());
        }
        // Curator switches to any address that is advertised. Turn advertising off if it could send Curator to an
        // address that it did not use before.
        boolean advertised = secure == null && ofServerLine != null && ServerLine.isWildcard(ofServerLine);
        target.set(ConfigKey.ZOOKEEPER_ADVERTISED, advertised ? "auto" : "off");
        if (advertised) {
            target.note(
                    "zookeeper.advertised",
                    "the server lines list client ports, so the peers do too; set it to off if an older Curator,"
                            + " such as 5.2 or 5.5, connects with a chroot");
        }
    }

    private @Nullable HostPort address(String portKey) {
        int port = source.number(portKey, -1);
        String host = source.text(portKey + "Address");
        if (port < 0 && host != null) {
            target.refuse(portKey + "Address", "it is set without " + portKey);
        }
        return port < 0 ? null : unlessZero(portKey, ServerLine.address(host, port));
    }

    /** Port 0 means no port or a random one, depending on the key and on ZooKeeper's version. */
    private @Nullable HostPort unlessZero(String subject, @Nullable HostPort address) {
        if (address != null && address.port() == 0) {
            target.note(subject, "0 can mean no port or a random one, so no port is opened for it");
            return null;
        }
        return address;
    }

    private void words() {
        String key = "4lw.commands.whitelist";
        // ZooKeeper always enables srvr
        Set<String> words = new LinkedHashSet<>(List.of("srvr"));
        if (source.flag("readonlymode.enabled")) {
            words.add("isro");
            target.set(ConfigKey.READ_ONLY_MODE, true);
        }
        if (source.list(key).contains("*")) {
            target.note(key, "not needed; all supported four-letter words are enabled by default");
            return;
        }
        for (String word : source.list(key)) {
            if (ConvertedConfig.accepts(ConfigKey.ZOOKEEPER_WORDS, "srvr," + word)) {
                words.add(word);
            } else {
                target.note(key, word + " is not supported");
            }
        }
        target.set(ConfigKey.ZOOKEEPER_WORDS, String.join(",", words));
    }

    private void limits() {
        target.set(ConfigKey.CONNECTIONS_PER_ADDRESS_MAX, source.number("maxClientCnxns", CONNECTIONS_PER_ADDRESS));
        int connections = source.number("maxCnxns", -1);
        if (connections >= 0) {
            target.set(ConfigKey.CONNECTIONS_MAX, connections);
        }
        int bytes = source.number("jute.maxbuffer", -1);
        if (bytes >= 0) {
            target.set(ConfigKey.ZOOKEEPER_REQUEST_BYTES_MAX, Math.min(bytes, FifoRequest.BYTES_MAX));
        }
        if (bytes > FifoRequest.BYTES_MAX) {
            target.note("jute.maxbuffer", "reduced to the largest supported request size");
        }
    }

    /** Configures the admin port, which replaces both ZooKeeper's AdminServer and its Prometheus endpoint. */
    private void admin() {
        boolean mentioned = !source.names("admin\\..*").isEmpty();
        boolean enabled = source.choice("admin.enableServer", "true", "false").equals("true");
        HostPort admin =
                ServerLine.address(source.text("admin.serverAddress"), source.number("admin.serverPort", ADMIN_PORT));
        HostPort metrics = ServerLine.address(
                source.text("metricsProvider.httpHost"), source.number("metricsProvider.httpPort", METRICS_PORT));
        HostPort address = mentioned && enabled ? unlessZero("admin.serverPort", admin) : null;
        if (MetricsConversion.usesPrometheus(source)) {
            if (address == null) {
                address = unlessZero("metricsProvider.httpPort", metrics);
            } else {
                target.note(
                        "metricsProvider.httpPort",
                        "a peer has only one HTTP port, so port " + metrics.port()
                                + " stays closed; let Prometheus scrape the admin port, or set admin to " + metrics);
            }
        }
        boolean httpsOnly = source.flag("admin.forceHttps");
        List<String> certified = Stream.concat(
                        Stream.of("admin.needClientAuth").filter(source::flag),
                        source.names("metricsProvider\\.httpsPort").stream())
                .toList();
        if (address == null) {
            target.note("admin", "off; set it to HOST:PORT for /commands, /metrics and the console");
            return;
        }
        if (!certified.isEmpty()) {
            // Leave the port off: even on loopback, local users without a certificate could read the metrics.
            target.note(
                    String.join(", ", certified),
                    "the admin port is off, because its probes and /metrics never require a client certificate;"
                            + " if that is acceptable, set admin to " + address);
            return;
        }
        if (httpsOnly) {
            address = new HostPort(ServerConfig.DEFAULT_CLIENTS.host(), address.port());
            target.note(
                    "admin.forceHttps",
                    "probes and /metrics never require TLS, so the admin port listens only on this machine");
        }
        target.set(ConfigKey.ADMIN, address);
        target.note(
                "admin",
                "port " + address.port() + " serves Prometheus metrics at /metrics, and operator"
                        + " commands at /commands");
    }
}
