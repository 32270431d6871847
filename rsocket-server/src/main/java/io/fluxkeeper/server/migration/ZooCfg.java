package io.fluxkeeper.server.migration;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates a {@code zoo.cfg} into a Fluxkeeper configuration, with a comment for each untranslated key. */
final class ZooCfg {
    private static final Pattern SERVER = Pattern.compile(
            "\\s*(?<host>\\[[^]]+]|[^:;]+):(?<port>\\d+)(?::\\d+)?(?::(?<role>\\w+))?(?:;(?:(?<address>[^;]*):)?(?<clients>\\d+))?\\s*");

    private static final Pattern NUMERIC = Pattern.compile(
            "tickTime|(min|max)SessionTimeout|max(Client)?Cnxns|(secureClient|client|admin\\.server)Port");

    /** The default port for native Fluxkeeper clients. */
    private static final int CLIENT_PORT = 7400;

    private static final int ID_MAX = 255;
    private static final int TICK_DEFAULT = 3_000;
    private static final int SESSION_TICKS_MIN = 2;
    private static final int SESSION_TICKS_MAX = 20;

    /** Maps the prefix of a ZooKeeper key to a note on its Fluxkeeper equivalent. */
    private static final Map<String, String> EQUIVALENTS = equivalents();

    private final TreeMap<String, String> settings = new TreeMap<>();
    private final List<String> notes = new ArrayList<>();
    private @Nullable String clientPort;

    private static Map<String, String> equivalents() {
        Map<String, String> equivalents = new LinkedHashMap<>();
        equivalents.put("autopurge.", "not needed; old files are deleted automatically");
        equivalents.put("snap", "not needed; the state is checkpointed every ten seconds");
        equivalents.put("preAllocSize", "not needed; the journal chooses the size");
        equivalents.put("initLimit", "not converted; the equivalent is timing.initTicks, which has a suitable default");
        equivalents.put("syncLimit", "not converted; the equivalent is timing.syncTicks, which has a suitable default");
        equivalents.put("globalOutstandingLimit", "use mailbox.clientInputsMax");
        equivalents.put(
                "4lw.commands.whitelist",
                "use zookeeper.words; by default, all supported four-letter commands are enabled");
        equivalents.put("metricsProvider.", "not needed; the admin port serves Prometheus metrics at /metrics");
        equivalents.put("ssl.quorum.", "use tls.peers, with certificates in PEM files");
        equivalents.put("sslQuorum", "use tls.peers");
        equivalents.put("portUnification", "use `tls.clients: both` to accept plaintext and TLS on one port");
        equivalents.put(
                "ssl.", "use tls.certificate, tls.key and tls.ca, with PEM files: see rsocket-server/docs/tls.md");
        equivalents.put("quorum.auth.", "use tls.peers; peers authenticate each other with certificates");
        equivalents.put("authProvider.", "use access.jaas for SASL; digest, ip and x509 are always enabled");
        equivalents.put("jaas", "use access.jaas");
        equivalents.put("kerberos.", "use the Fluxkeeper key of the same name");
        equivalents.put("DigestAuthenticationProvider.superDigest", "use access.super");
        equivalents.put("reconfigEnabled", "not needed; run `fluxkeeper ensemble` to change the members");
        equivalents.put("standaloneEnabled", "not needed; run `fluxkeeper ensemble` to change the members");
        equivalents.put("extendedTypesEnabled", "not needed; TTL znodes are always enabled");
        equivalents.put("jute.maxbuffer", "use zookeeper.requestBytesMax");
        equivalents.put("electionAlg", "not needed; the consensus key selects the algorithm");
        equivalents.put(
                "dataLogDir", "use journal.directory; pass the old dataLogDir as --logs when you import the data");
        return equivalents;
    }

    /** @throws IOException if a file cannot be read */
    ZooCfg(Path file) throws IOException {
        read(file);
        String dynamic = settings.remove("dynamicConfigFile");
        if (dynamic != null) {
            read(file.resolveSibling(dynamic)); // an absolute path stays as it is
        }
        if (settings.keySet().stream().noneMatch(name -> name.matches("dataDir|clientPort|server\\.\\d+"))) {
            throw new IOException(file + " is not a zoo.cfg: it has no dataDir=, clientPort= or server.1= line");
        }
        for (Map.Entry<String, String> each : settings.entrySet()) {
            if (NUMERIC.matcher(each.getKey()).matches() && !each.getValue().matches("-1|\\d{1,9}")) {
                throw new IOException(
                        file + ": " + each.getKey() + " must be a whole number, not \"" + each.getValue() + "\"");
            }
        }
    }

    /**
     * Parses a properties file as ZooKeeper does, but also accepts a byte order mark. Comments may use any encoding.
     */
    private void read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        boolean wide = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
        String text = new String(bytes, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        Properties properties = new Properties();
        properties.load(new StringReader(text.startsWith("\ufeff") ? text.substring(1) : text));
        properties
                .stringPropertyNames()
                .forEach(name ->
                        settings.put(name.trim(), properties.getProperty(name).trim()));
    }

    /** Returns the lines of the new configuration file. Its comments list the steps that need manual attention. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        List<String> ensemble = ensemble();
        clientPort = clientPort == null ? settings.remove("clientPort") : clientPort;
        settings.remove("clientPort");
        if (!ensemble.isEmpty()) {
            lines.add("id: ${FLUXKEEPER_ID}   # the number in the myid file of the old dataDir");
            lines.add("ensemble:");
            lines.addAll(ensemble);
        }
        String address = settings.remove("clientPortAddress");
        if (address != null) {
            lines.add("client: \"" + (address.matches("[^\\[]*:.*") ? "[" + address + "]" : address) + ":" + CLIENT_PORT
                    + "\"");
        } else if (ensemble.isEmpty()) {
            notes.add("ZooKeeper listened on all addresses, but this peer listens only on 127.0.0.1;"
                    + " set `client: 0.0.0.0:" + CLIENT_PORT + "` to accept remote clients");
        }
        String data = settings.remove("dataDir");
        lines.add("data: /var/lib/fluxkeeper   # a new, empty directory; `fluxkeeper server import-zookeeper "
                + (data == null ? "DIR" : data) + "` imports the old data");
        lines.add("zookeeper:");
        lines.add("  clientPort: " + (clientPort == null ? "off" : clientPort));
        admin(lines);
        limits(lines);
        sessions();
        secure(lines);
        settings.forEach((name, value) -> notes.add(name + ": " + noteFor(name)));
        notes.forEach(note -> lines.add("# " + note));
        return lines;
    }

    private List<String> ensemble() {
        List<String> members = new ArrayList<>();
        TreeMap<Integer, String> servers = new TreeMap<>();
        for (String name : new TreeSet<>(settings.keySet())) {
            if (name.matches("server\\.\\d{1,3}")) {
                servers.put(
                        Integer.parseInt(name.substring("server.".length())), String.valueOf(settings.remove(name)));
            }
        }
        servers.forEach((id, serverSpec) -> {
            Matcher server = SERVER.matcher(serverSpec);
            if (!server.matches()) {
                notes.add("server." + id + "=" + serverSpec + " cannot be parsed: add the peer by hand");
                return;
            }
            if (id < 1 || id > ID_MAX) {
                notes.add("server." + id + ": ids must be 1 to " + ID_MAX + "; change this id under ensemble:");
            }
            members.add(
                    "  " + id + ": \"" + server.group("host") + ":" + server.group("port") + ":" + CLIENT_PORT + "\"");
            if ("observer".equals(server.group("role"))) {
                notes.add("peer " + id + " was an observer: once all peers are up, run `fluxkeeper ensemble " + id + "="
                        + server.group("host") + ":" + server.group("port") + ":" + CLIENT_PORT + ":observer`");
            }
            clientPort = server.group("clients") == null ? clientPort : server.group("clients");
        });
        return members;
    }

    private void admin(List<String> lines) {
        String port = settings.remove("admin.serverPort");
        String address = settings.remove("admin.serverAddress");
        String enabled = settings.remove("admin.enableServer");
        settings.remove("admin.commandURL");
        if (!"false".equals(enabled) && (port != null || enabled != null)) {
            lines.add("admin: " + (address == null ? "127.0.0.1" : address) + ":" + (port == null ? "8080" : port));
        }
    }

    private void limits(List<String> lines) {
        String perAddress = settings.remove("maxClientCnxns");
        String all = settings.remove("maxCnxns");
        if (perAddress != null || all != null) {
            lines.add("limits:");
        }
        if (perAddress != null) {
            lines.add("  connectionsPerAddressMax: " + perAddress);
        }
        if (all != null) {
            lines.add("  connectionsMax: " + all);
        }
    }

    /**
     * Adds a note with the command that sets the session timeouts. Fluxkeeper stores them as ensemble settings, so they
     * cannot go into a peer's configuration file.
     */
    private void sessions() {
        int tick = number(settings.remove("tickTime"), TICK_DEFAULT);
        int least = number(settings.remove("minSessionTimeout"), SESSION_TICKS_MIN * tick);
        int most = number(settings.remove("maxSessionTimeout"), SESSION_TICKS_MAX * tick);
        notes.add("session timeouts were " + least + " to " + most
                + " ms: once the ensemble is up, run `fluxkeeper settings" + " sessionTimeoutMillisMin=" + least
                + " sessionTimeoutMillisMax=" + most + "`");
    }

    private static int number(@Nullable String text, int absent) {
        return text != null && text.matches("\\d{1,9}") && Integer.parseInt(text) > 0 ? Integer.parseInt(text) : absent;
    }

    private void secure(List<String> lines) {
        String port = settings.remove("secureClientPort");
        if (port != null) {
            lines.add("tls:");
            lines.add("  clients: both   # plaintext and TLS share the port above; there is no separate TLS port");
            lines.add("  certificate: /etc/fluxkeeper/peer.pem   # export it from the old key store in PEM format");
            notes.add("secureClientPort " + port + ": TLS clients now use the regular client port");
        }
    }

    private static String noteFor(String name) {
        for (Map.Entry<String, String> each : EQUIVALENTS.entrySet()) {
            if (name.startsWith(each.getKey())) {
                return each.getValue();
            }
        }
        return "has no equivalent in Fluxkeeper";
    }
}
