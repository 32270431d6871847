package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Converts a {@code zoo.cfg} into a Fluxkeeper configuration, and holds the command-line options for that. */
public final class ZooCfg {
    private static final int TICK_DEFAULT = 3_000;
    private static final int SESSION_TICKS_MIN = 2;
    private static final int SESSION_TICKS_MAX = 20;

    @Option(
            names = "-D",
            paramLabel = "NAME=VALUE",
            mapFallbackValue = "",
            description = "With a zoo.cfg: a system property of the ZooKeeper server. Properties are also read from"
                    + " java.env, zookeeper-env.sh and Debian's environment in the same directory.")
    private Map<String, String> systemProperties = new LinkedHashMap<>();

    @Option(
            names = "--ignore-scripts",
            description = "With a zoo.cfg: take system properties only from -D, not from the start scripts.")
    private boolean ignoreScripts;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "With a zoo.cfg: the server's id. Default: the id in its myid file.")
    private @Nullable Integer id;

    /**
     * Returns the lines of the new configuration file. Its comments list the steps that need manual attention.
     *
     * @throws IOException if a file is unreadable or invalid, or has a setting that cannot be converted safely
     */
    public List<String> convert(Path file) throws IOException {
        try {
            return convert(
                    new SourceSettings(
                            file, systemProperties, ignoreScripts ? List.of() : ServerOptions.scriptsOf(file)),
                    new ConvertedConfig());
        } catch (IllegalArgumentException refused) {
            throw new IOException("cannot convert " + file + ": " + refused.getMessage(), refused);
        }
    }

    private List<String> convert(SourceSettings source, ConvertedConfig target) throws IOException {
        target.note(
                "Converted from " + source.files().stream().map(Path::toString).collect(Collectors.joining(", ")));
        if (systemProperties.isEmpty()) {
            target.note(
                    "System properties can restrict access too. If ZooKeeper runs with other -D options, convert again with them");
        }
        target.set(ConfigKey.DATA, "/var/lib/fluxkeeper");
        String logs = source.text("dataLogDir");
        target.note(
                "data",
                "a new, empty directory; `fluxkeeper server import-zookeeper " + source.text("dataDir", "DIR")
                        + (logs == null ? "" : " --logs " + logs)
                        + " --out FILE` turns the old data into a backup to restore here");
        if (logs != null) {
            target.note("dataLogDir", "to keep the journal on its own disk, set journal.directory");
        }
        EnsembleConversion ensemble = new EnsembleConversion(source, target, id);
        TlsConversion tls = new TlsConversion(source, target);
        ExposureConversion exposure = new ExposureConversion(target);
        new PortConversion(source, target).convert(ensemble.clientAddress());
        tls.convertClients();
        if (ensemble.hasPeerPort()) {
            tls.convertPeers();
        }
        exposure.closeOtherPorts(ensemble.hasRemotePeerPort());
        // The commands that later notes suggest depend on TLS, the secret and the required authentication.
        new AccessConversion(source, target).convert();
        exposure.declareOpenPort();
        ensemble.convert();
        new MetricsConversion(source, target).convert();
        sessions(source, target);
        RemainingKeys.report(source, target);
        return target.lines();
    }

    /**
     * Adds a comment with the command that sets the session timeouts. They are ensemble settings, so they cannot go
     * into a peer's configuration file.
     */
    private static void sessions(SourceSettings source, ConvertedConfig target) {
        int least = timeoutMin(source);
        int most = timeoutMax(source);
        target.note(
                "session timeouts were " + least + " to " + most + " ms",
                "once the ensemble is up, run "
                        + target.command(
                                "settings sessionTimeoutMillisMin=" + least + " sessionTimeoutMillisMax=" + most));
    }

    static int timeoutMin(SourceSettings source) {
        return source.number("minSessionTimeout", SESSION_TICKS_MIN * tick(source));
    }

    static int timeoutMax(SourceSettings source) {
        return source.number("maxSessionTimeout", SESSION_TICKS_MAX * tick(source));
    }

    private static int tick(SourceSettings source) {
        int tick = source.number("tickTime", TICK_DEFAULT);
        if (tick == 0 || tick > Integer.MAX_VALUE / SESSION_TICKS_MAX) {
            throw source.invalid("tickTime", "1 to " + Integer.MAX_VALUE / SESSION_TICKS_MAX);
        }
        return tick;
    }
}
