package io.fluxkeeper.server.process;

import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;

/**
 * The server's command-line flags. Their values are kept as text, so that the same {@link ConfigKey}s can parse both
 * the flags and the configuration file.
 */
@Command(
        name = "fluxkeeper-server",
        sortOptions = false,
        usageHelpWidth = 120,
        versionProvider = Flags.Version.class,
        description = {
            "Runs one peer of a Fluxkeeper ensemble.",
            "Without options, runs a single peer for development: clients at 127.0.0.1:7400, data in ./fluxkeeper-data.",
            "Beyond loopback, a peer needs --secret with a file from `fluxkeeper secret`, own certificates, or --insecure.",
            "`fluxkeeper server restore FILE [OPTIONS]` restores a backup into the data directory instead.",
            "`fluxkeeper server check FILE [OPTIONS]` checks a configuration, and starts nothing.",
            "Other subcommands: extract, import-zookeeper, export-zookeeper, inspect, verify. Each accepts --help.",
            ""
        },
        footer = {
            "",
            "All other settings are in the --config file. Variables such as FLUXKEEPER_CFG_LOG_FORMAT override it, and",
            "flags override both. Exit codes: 0 stopped, 1 could not start, 2 wrong configuration, 70 failed while running."
        })
public final class Flags {
    @Option(names = "--id", paramLabel = "ID", description = "The id of this peer, 1 to 255.")
    @Nullable String id;

    @Option(
            names = "--ensemble",
            paramLabel = "ENSEMBLE",
            description = "All peers: ID=HOST:PEERPORT:CLIENTPORT,... for example "
                    + "1=127.0.0.1:7501:7401,2=127.0.0.1:7502:7402,3=127.0.0.1:7503:7403")
    @Nullable String ensemble;

    @Option(
            names = "--secret",
            paramLabel = "FILE",
            description =
                    "The ensemble's secret, from `fluxkeeper secret`. It encrypts and authenticates every connection.")
    @Nullable String secret;

    @Option(
            names = "--names",
            paramLabel = "HOSTS",
            description = "Further host names and addresses for this peer's certificate, such as a load balancer's.")
    @Nullable String names;

    @Option(
            names = "--insecure",
            paramLabel = "PORTS",
            description = "Ports that may be unencrypted and open to anyone: clients, zookeeper, admin, peers, or all.")
    @Nullable String insecure;

    @Option(names = "--data", paramLabel = "DIR", description = "The peer's data directory; default ./fluxkeeper-data.")
    @Nullable String data;

    @Option(
            names = "--client",
            paramLabel = "HOST:PORT",
            description = "Listen address for clients; defaults to this peer's entry in"
                    + " --ensemble. Port 0 picks a free port.")
    @Nullable String client;

    @Option(names = "--websocket-port", paramLabel = "PORT", description = "Port for WebSocket clients; default off.")
    @Nullable String webSocketPort;

    @Option(names = "--zookeeper-port", paramLabel = "PORT", description = "Port for ZooKeeper clients; default off.")
    @Nullable String zooKeeperPort;

    @Option(
            names = "--peer",
            paramLabel = "HOST:PORT",
            description = "Listen address for other peers; defaults to this peer's entry in --ensemble.")
    @Nullable String peer;

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "HTTP address for probes, monitoring and administration; default off.")
    @Nullable String admin;

    @Option(
            names = "--websocket-origins",
            paramLabel = "ORIGINS",
            description = "Origins allowed to connect by WebSocket, for example http://localhost:3000; default none.")
    @Nullable String webSocketOrigins;

    @Option(
            names = "--consensus",
            paramLabel = "NAME",
            description = "Consensus algorithm: zab (default) or multi-paxos. Must be the same on"
                    + " all peers, and cannot be changed later.")
    @Nullable String consensus;

    @Option(names = "--config", paramLabel = "FILE", description = "Read settings from this YAML file.")
    @Nullable Path config;

    @Option(
            names = "--accept-loss",
            description =
                    "Unsafe recovery: accept the loss of committed writes. Use only if no quorum has intact data.")
    boolean acceptLoss;

    @Option(
            names = "--found",
            paramLabel = "IDS",
            description = "Peers that bootstrap a new ensemble, for example 1,2. At least a majority; default all.")
    @Nullable String found;

    @Option(names = "--version", versionHelp = true, description = "Print the version.")
    boolean version;

    /** Names the configuration file in place of {@code --config}. */
    public void setConfig(Path file) {
        if (config != null) {
            throw new ConfigException("config: name only one file, not both " + config + " and " + file);
        }
        config = file;
    }

    /** Whether neither a flag nor an environment variable configures anything. */
    public boolean configuresNothing() {
        return hasNoFlags() && ConfigKey.all().stream().noneMatch(belowFlags(warning -> {})::has);
    }

    private boolean hasNoFlags() {
        return id == null
                && ensemble == null
                && secret == null
                && names == null
                && insecure == null
                && data == null
                && client == null
                && config == null
                && webSocketPort == null
                && zooKeeperPort == null
                && admin == null
                && peer == null
                && webSocketOrigins == null
                && consensus == null
                && found == null
                && !acceptLoss;
    }

    /**
     * Merges the configuration file, the environment and the flags, each overriding the one before.
     *
     * @param warnings receives a message for each variable that is ignored
     * @throws ConfigException if the configuration file is unreadable or invalid
     */
    public ConfigText toText(Consumer<String> warnings) {
        ConfigText text = new ConfigText();
        set(text, ConfigKey.ID, id);
        set(text, ConfigKey.ENSEMBLE, ensemble);
        set(text, ConfigKey.SECRET, secret);
        set(text, ConfigKey.NAMES, names);
        set(text, ConfigKey.INSECURE, insecure);
        set(text, ConfigKey.DATA, data);
        set(text, ConfigKey.CLIENT, client);
        set(text, ConfigKey.WEBSOCKET_PORT, webSocketPort);
        set(text, ConfigKey.ZOOKEEPER_PORT, zooKeeperPort);
        set(text, ConfigKey.PEER, peer);
        set(text, ConfigKey.ADMIN, admin);
        set(text, ConfigKey.WEBSOCKET_ORIGINS, webSocketOrigins);
        set(text, ConfigKey.CONSENSUS, consensus);
        set(text, ConfigKey.ACCEPT_LOSS, acceptLoss ? "true" : null);
        set(text, ConfigKey.FOUND, found);
        return belowFlags(warnings).overlaidBy(text);
    }

    private ConfigText belowFlags(Consumer<String> warnings) {
        ConfigText file = config == null ? new ConfigText() : ConfigText.ofFile(config);
        return file.overlaidByEnvironment(System.getenv(), warnings);
    }

    /** Returns the data directory of the file or the environment if {@code --data} overrides it; otherwise null. */
    public @Nullable Path overriddenData() {
        if (data == null) {
            return null;
        }
        ConfigText file = belowFlags(warning -> {});
        try {
            return file.has(ConfigKey.DATA) ? file.get(ConfigKey.DATA) : null;
        } catch (ConfigException noDirectory) {
            return null; // the invalid value is overridden anyway
        }
    }

    private static void set(ConfigText text, ConfigKey<?> key, @Nullable String value) {
        if (value != null) {
            text.set(key, value);
        }
    }

    /** Returns the version of the jar, or a placeholder when running from class files. */
    public static String version() {
        String version = Flags.class.getPackage().getImplementationVersion();
        return version == null ? "(built from source)" : version;
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"fluxkeeper " + version()};
        }
    }
}
