package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.file.FileErrors;
import io.fluxkeeper.link.file.OwnerOnly;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.scheduler.Schedulers;

@Command(
        name = "export",
        sortOptions = false,
        description = {
            "Prints a consistent snapshot of a subtree, one JSON object per line, for `import`.",
            "Ephemeral znodes are skipped. If anything else cannot be read, it prints nothing and exits with 1.",
            ""
        })
final class ExportCommand extends ServiceCommand {
    /** How many znodes to prefetch, each with its data. */
    private static final int AHEAD = 16;

    @Option(names = "--acl", description = "Export the ACLs. This is the default.")
    @SuppressWarnings("UnusedVariable")
    private boolean withAcl;

    @Option(
            names = "--strict",
            description = "Fail unless everything can be read. This is the default, and overrides --partial.")
    private boolean strict;

    @Option(names = "--partial", description = "Export what can be read, and name the rest on standard error.")
    private boolean partial;

    @Mixin
    private AtOption at = new AtOption();

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree; / exports everything except /zookeeper.")
    private ZnodePath path = ZnodePath.ROOT;

    /** The paths whose data is damaged on every reachable peer. */
    private final SortedSet<String> lost = new TreeSet<>();

    /** The paths whose ACL has a password hash that this client may not read. */
    private final SortedSet<String> masked = new TreeSet<>();

    private final Set<String> ephemerals = new HashSet<>();

    private boolean anyUnreadable;
    private boolean anyClosed;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forReads();
        PastTree past = at.of(client);
        if (past == null && service.awaitNullable(client.raw().exists(path.value())) == null) {
            environment().console().printError("NO_NODE: " + path + " does not exist");
            return Cli.REFUSED;
        }
        // Znodes can change while the subtree is being read. The lines form a consistent snapshot only when the Exact
        // event arrives, so keep them in a temporary file and print them afterwards.
        try (SpooledLines lines = new SpooledLines()) {
            if (past == null) {
                spoolPresent(service, client, lines);
            } else {
                spoolPast(past, service.awaitEnd(PastAcls.of(past, path)), lines);
            }
            if (reportOmissions(client) && (strict || !partial)) {
                environment()
                        .console()
                        .printError(
                                "nothing was exported, because the export would be incomplete; --partial exports the rest");
                return Cli.REFUSED;
            }
            if (anyClosed) {
                OwnerOnly.restrictStandardOutput();
            }
            lines.forEach(environment().console().out()::printlnVerbatim);
            return lost.isEmpty() ? Cli.OK : Cli.REFUSED;
        } catch (IOException error) {
            environment()
                    .console()
                    .printError("cannot write the export to a temporary file in " + System.getProperty("java.io.tmpdir")
                            + ": " + FileErrors.reason(error)
                            + "; choose another directory with FLUXKEEPER_OPTS=-Djava.io.tmpdir=DIR");
            return Cli.REFUSED;
        }
    }

    private void spoolPresent(BlockingClient service, FluxkeeperClient client, SpooledLines lines)
            throws IOException, InterruptedException {
        Optional<IOException> failure = service.awaitEnd(SourceZnodes.read(client, path, null)
                .publishOn(Schedulers.boundedElastic(), AHEAD)
                .<IOException>handle((seen, failures) -> {
                    try {
                        spool(seen, lines);
                    } catch (IOException error) {
                        failures.next(error);
                    }
                })
                .next()
                .singleOptional());
        if (failure.isPresent()) {
            throw failure.get();
        }
        SubtreeWalker.forEachUnreadable(client, path, this::reportUnreadable);
    }

    /** A value that is not kept fails the export before anything is printed. */
    private void spoolPast(PastTree past, PastAcls since, SpooledLines lines) throws IOException {
        try (BlockingFluxIterator<PastEntry> entries =
                new BlockingFluxIterator<>(past.entries(path.value(), PastEntries.ALL_LEVELS, true), AHEAD)) {
            while (entries.hasNext()) {
                PastEntry entry = entries.next();
                if (entry.status() == PastEntry.Status.DENIED) {
                    reportUnreadable(entry.path());
                    continue;
                }
                PastZnode then = PastEntries.znode(entry);
                ZnodeTraits traits = since.traitsOf(entry.path(), then);
                if (Acls.isMasked(traits.acl())) {
                    masked.add(entry.path().value());
                }
                lines.put(entry.path(), line(entry.path(), then.data(), then.sequence(), traits));
            }
        }
    }

    private void reportUnreadable(ZnodePath znode) {
        anyUnreadable = true;
        environment()
                .console()
                .printError("NO_AUTH: " + znode + " and everything below it is left out, because you may not read it");
    }

    /** Says what the export lacks, and returns whether anything could not be read. */
    private boolean reportOmissions(FluxkeeperClient client) {
        Console console = environment().console();
        masked.forEach(each -> console.printError(
                "NO_AUTH: the ACL of " + each + " lacks its password hashes, because reading them requires ADMIN"));
        lost.forEach(each -> console.printError("SYSTEM_ERROR: " + each
                + " is exported without its data, because the data is damaged on all reachable peers"));
        if (!ephemerals.isEmpty()) {
            console.printError("ephemeral znodes left out: " + ephemerals.size());
        }
        if (client.root().resolve(path).isRoot()) {
            console.printError(
                    "users, quotas and members (/zookeeper) and settings are left out; `fluxkeeper backup` keeps them");
        }
        return anyUnreadable || !masked.isEmpty() || !lost.isEmpty();
    }

    private static void mark(Set<String> paths, TreeEvent.OfZnode znode, boolean belongs) {
        if (belongs) {
            paths.add(znode.path().value());
        } else {
            paths.remove(znode.path().value());
        }
    }

    private void spool(SourceZnodes.Seen seen, SpooledLines lines) throws IOException {
        if (seen.event() instanceof TreeEvent.Reset) {
            lines.clear();
            lost.clear();
            masked.clear();
            ephemerals.clear();
        } else if (seen.event() instanceof TreeEvent.OfZnode znode) {
            ZnodeTraits traits = seen.traits();
            mark(lost, znode, traits != null && OutputFormat.lacksData(znode));
            mark(masked, znode, traits != null && Acls.isMasked(traits.acl()));
            mark(ephemerals, znode, znode.stat() != null && traits == null);
            if (traits != null) {
                lines.put(
                        znode.path(), line(znode.path(), znode.data(), SequenceCounters.toCarry(znode.stat()), traits));
            } else {
                lines.remove(znode.path());
            }
        }
    }

    private String line(ZnodePath znode, byte @Nullable [] data, int sequence, ZnodeTraits traits) {
        anyClosed |= !AccessRules.isWorldReadable(traits.acl());
        JsonLine line = new JsonLine().put("path", znode.value()).putData(data);
        if (sequence > 0) {
            line.put("sequence", sequence);
        }
        Long ttlMillis = traits.ttlMillis();
        if (traits.container()) {
            line.put("container", true);
        } else if (ttlMillis != null) {
            line.put("ttlMillis", ttlMillis.longValue());
        }
        return line.put("acl", AclText.of(traits.acl())).toString();
    }
}
