package io.fluxkeeper.server.tool;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.journal.AlgorithmFile;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.journal.SplitDirectories;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.AuditTarget;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.SaslSettings;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.migration.Tool;
import io.fluxkeeper.server.process.AuditFile;
import io.fluxkeeper.server.process.DataOverride;
import io.fluxkeeper.server.process.Flags;
import io.fluxkeeper.server.process.NetworkWait;
import io.fluxkeeper.server.runtime.PortSecurity;
import io.fluxkeeper.server.runtime.PortSecurity.Port;
import io.fluxkeeper.server.runtime.TlsPorts;
import io.fluxkeeper.server.takeover.TakeOverFlags;
import io.fluxkeeper.server.zookeeper.sasl.SaslService;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code fluxkeeper server check FILE}: finds what would keep a peer from starting. Safe beside a running peer. */
@Command(
        name = "fluxkeeper server check",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Checks a peer's configuration and the files that it names, without starting or changing anything.",
            "Run it as the peer's user, with the options and the heap size that the peer will start with.",
            ""
        },
        footer = {"", "Exit codes: 0 valid, possibly with warnings; 2 wrong usage or configuration."})
final class CheckCommand extends Tool {
    static final String NAME = "check";

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "The configuration file; the same as --config.")
    private @Nullable Path file;

    @Mixin
    private Flags flags = new Flags();

    @Mixin
    @SuppressWarnings("UnusedVariable") // lets the peer's command line pass unchanged
    private TakeOverFlags takeOver = new TakeOverFlags();

    @Override
    public void run(TerminalOutput out) throws UsageException {
        if (file != null) {
            flags.setConfig(file);
        }
        if (flags.configuresNothing()) {
            throw new UsageException("name the configuration file to check");
        }
        ConfigText text = flags.toText(warning -> out.println("warning: " + warning));
        ServerConfig config = ServerConfig.of(text);
        Path overridden = flags.overriddenData();
        if (overridden != null) {
            DataOverride.check(config, overridden);
        }
        List<Port> ports = PortSecurity.ports(config);
        requireDistinct(ports);
        checkDirectories(config, out);
        checkAudit(text.get(ConfigKey.AUDIT), config.data());
        PortSecurity.check(config).forEach(warning -> out.println("warning: " + warning));
        checkCredentials(config);
        if (config.tls() == null && text.has(ConfigKey.TLS_CERTIFICATE)) {
            out.println("warning: tls.certificate has no effect, because tls.clients and tls.peers are off");
        }
        TlsSettings tls = config.tls();
        if (config.access().required().contains("x509")
                && (tls == null
                        || tls.clients() == TlsUse.OFF
                        || tls.files().ca() == null
                        || tls.files().certificate() == null)) {
            out.println("warning: access.required names x509, but client certificates need tls.clients and tls.ca");
        }
        if (config.access().required().contains("sasl") && config.sasl() == null) {
            out.println("warning: access.required names sasl, but no client can use SASL without access.jaas");
        }
        checkHeap(out);
        String offline = NetworkWait.problem(config);
        if (offline != null) {
            out.println("warning: on this machine, " + offline);
        }
        out.println("peer " + config.id() + " of " + config.ensemble().keySet() + ", " + config.consensus()
                + ", data in " + config.data());
        ports.forEach(port -> out.println(port.toString()));
        out.println("the configuration is valid");
    }

    private static void requireDistinct(List<Port> ports) {
        ports.forEach(port -> ports.forEach(other -> {
            if (!port.equals(other) && covers(port.address(), other.address())) {
                throw new ConfigException("port " + port.address().port() + " is used twice, for " + port.who()
                        + " and for " + other.who());
            }
        }));
    }

    private static boolean covers(HostPort one, HostPort other) {
        if (one.port() == 0 || one.port() != other.port()) {
            return false;
        }
        InetSocketAddress address = one.socketAddress();
        return address.equals(other.socketAddress())
                || !address.isUnresolved() && address.getAddress().isAnyLocalAddress();
    }

    private static void checkDirectories(ServerConfig config, TerminalOutput out) {
        Path journal = config.journalDirectory();
        requireWritable(ConfigKey.DATA, config.data());
        if (journal != null) {
            requireWritable(ConfigKey.JOURNAL_DIRECTORY, journal);
        }
        try {
            if (Files.exists(config.data())) {
                DiskFiles data = new DiskFiles(config.data());
                SplitDirectories.check(data, journal);
                Restoration.requireFinished(data);
                AlgorithmFile.check(data, config.consensus());
                checkMajority(config, EnsembleFile.readIfIntact(data), out);
            }
            Path logged = journal == null ? config.data() : journal;
            PeerId writer = Files.exists(logged) ? JournalRecovery.writerOf(new DiskFiles(logged)) : null;
            if (writer != null && !writer.equals(config.id())) {
                throw new ConfigException(
                        "id: " + logged + " has the data of peer " + writer + ", not of peer " + config.id());
            }
            if (writer != null && Files.exists(config.data())) {
                checkStateFile(config, out);
            }
        } catch (DataDirectoryException misplaced) {
            throw new ConfigException(String.valueOf(misplaced.getMessage()));
        } catch (AccessDeniedException denied) {
            throw new ConfigException("data: " + Tools.describe(denied) + "; the peer's user must own its files");
        } catch (IOException unreadable) {
            // A running peer may just have deleted a segment. Damage is for `verify` to find.
        }
    }

    private static void checkStateFile(ServerConfig config, TerminalOutput out) {
        try {
            FileSystemPort files = SplitDirectories.of(new DiskFiles(config.data()), config.journalDirectory());
            String state = AcknowledgedLog.read(files, config.id()).stateFile();
            // Read the name again, because a running peer may just have replaced the file.
            if (!state.isEmpty()
                    && !Files.exists(config.data().resolve(state))
                    && state.equals(AcknowledgedLog.read(files, config.id()).stateFile())) {
                out.println("warning: data: the state file " + state + " is missing from " + config.data()
                        + ", so a voter will refuse to start; put the file back, or replace the peer's data");
            }
        } catch (NoSuchFileException trimmed) {
            // A running peer has just deleted a segment.
        } catch (IOException unreadable) {
            out.println("warning: data: cannot look for the state file: " + Tools.describe(unreadable));
        }
    }

    /** In a container, the JVM reports the container's limit as the machine's memory. */
    private static void checkHeap(TerminalOutput out) {
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        long heap = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxHeapSize")
                .getValue());
        if (heap > memory) {
            out.println("warning: the heap may grow to " + (heap >> 20) + " MiB, but this machine or container has "
                    + (memory >> 20) + " MiB; lower -Xmx to about half of that");
        }
    }

    private static void checkMajority(ServerConfig config, PersistedMembership stored, TerminalOutput out) {
        JointConfig members = stored.members();
        Set<PeerId> configured = config.ensemble().keySet();
        boolean acceptsLoss = config.acceptLoss() && !stored.lossAccepted();
        if (members == null || acceptsLoss || !stored.lacksQuorumAmong(configured)) {
            return;
        }
        String problem = "ensemble: " + config.data() + " needs a majority of the peers " + members.describe()
                + "; list all members";
        if (!stored.hasReplacedSomeOf(configured)) {
            throw new ConfigException(problem);
        }
        out.println("warning: " + problem + ", unless a listed peer can supply the member list");
    }

    private static void checkAudit(AuditTarget audit, Path data) {
        if (!audit.on()) {
            return;
        }
        AuditFile.requireValidName(audit, data);
        Path log = audit.in(data).toAbsolutePath();
        if (!Files.exists(log)) {
            requireWritable(ConfigKey.AUDIT, Objects.requireNonNull(log.getParent()));
        } else if (Files.isDirectory(log) || !Files.isWritable(log)) {
            throw new ConfigException("audit: " + log + " must be a file that this user can write");
        }
    }

    /** A peer creates missing directories, so the nearest one that exists decides. */
    private static void requireWritable(ConfigKey<?> key, Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw new ConfigException(key.name() + ": " + directory + " cannot be used, because " + existing
                    + (Files.isDirectory(existing) ? " is not writable for this user" : " is not a directory"));
        }
    }

    /** Loads the files as a starting peer does, which also logs the same warnings about its certificates. */
    private static void checkCredentials(ServerConfig config) {
        try {
            TlsPorts.ofPeers(config).close();
            TlsPorts.ofClients(config, false).close();
        } catch (StartException unusable) {
            throw new ConfigException(String.valueOf(unusable.getMessage()));
        }
        SaslSettings sasl = config.sasl();
        if (sasl != null) {
            SaslService.check(sasl);
        }
    }
}
