package io.fluxkeeper.server;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.EnsembleMemory;
import io.fluxkeeper.core.consensus.Entry;
import io.fluxkeeper.core.consensus.Members;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalApart;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.StrangersText;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.migration.Tool;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fluxkeeper server inspect DIR}: who wrote what and when, as the journal of a stopped peer has it. Changes nothing. */
@Command(
        name = "fluxkeeper server inspect",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Prints what the data directory of a stopped peer, or a copy of one, says of its ensemble,",
            "and the last transactions in its journal: zxid, time, peer, who wrote, and what; never the data.",
            ""
        })
final class InspectCommand extends Tool {
    static final String NAME = "inspect";

    private static final String LOCK = "peer.lock";
    private static final int TEXT_MAX = 200;

    @Parameters(index = "0", paramLabel = "DIR", description = "The data directory.")
    private Path directory = Path.of("");

    @Option(names = "--journal", paramLabel = "DIR", description = "Where journal.directory is, if it is elsewhere.")
    private @Nullable Path journalDirectory;

    @Option(names = "--last", paramLabel = "N", description = "How many transactions. Default: ${DEFAULT-VALUE}")
    private int last = 100;

    @Option(names = "--path", paramLabel = "PATH", description = "Only those that write there, or below it.")
    private @Nullable String path;

    @Override
    public void run(PrintStream out) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory);
        }
        FileSystemPort files = JournalApart.of(new DiskFiles(directory), journalDirectory);
        PeerId peer = JournalRecovery.writerOf(files);
        if (peer == null) {
            throw new IOException(directory + " is no data directory of a peer: it has no journal."
                    + " If that is elsewhere, name it with --journal");
        }
        try (Closeable lock = files.tryLock(LOCK)) {
            if (lock == null) {
                throw new IOException("a peer runs on " + directory + ": stop it, or copy the directory");
            }
            JournalRecovery recovery = JournalRecovery.read(files, peer, false, false);
            out.println("peer " + peer + " of ensemble " + Long.toHexString(recovery.ensembleId()) + ", "
                    + recovery.membership());
            out.println("members: " + members(files));
            List<Entry> entries = recovery.entries();
            out.println("journal: " + entries.size() + " transactions behind " + recovery.base() + ", committed up to "
                    + recovery.committed());
            List<String> lines = entries.stream()
                    .map(entry -> line(entry))
                    .filter(line -> line != null)
                    .toList();
            lines.subList(Math.max(0, lines.size() - last), lines.size()).forEach(out::println);
        }
    }

    private static String members(FileSystemPort files) throws IOException {
        try {
            EnsembleMemory memory = EnsembleFile.read(files);
            Members members = memory.members();
            return members == null ? "not known" : members.inWords();
        } catch (EnsembleFile.Damaged damaged) {
            return String.valueOf(damaged.getMessage());
        }
    }

    /** Null for one that is not asked for. */
    private @Nullable String line(Entry entry) {
        if (entry.payload().length == 0) {
            return path == null ? entry.zxid() + " nothing" : null;
        }
        Transaction transaction;
        try {
            transaction = TransactionCodec.decode(entry.payload());
        } catch (MalformedBytesException unreadable) {
            return entry.zxid() + " cannot be read: " + unreadable.getMessage();
        }
        List<Operation> operations = transaction.body().operations();
        String wanted = path;
        if (wanted != null && operations.stream().noneMatch(operation -> isWithin(operation.target(), wanted))) {
            return null;
        }
        return entry.zxid() + " " + Instant.ofEpochMilli(transaction.timeMillis()) + " by peer "
                + transaction.origin().peer() + " " + who(transaction.body().identities()) + " "
                + (operations.isEmpty()
                        ? transaction.body().getClass().getSimpleName()
                        : operations.stream()
                                .map(operation -> operation.getClass().getSimpleName() + " "
                                        + StrangersText.safe(operation.target(), TEXT_MAX))
                                .collect(Collectors.joining(", ")));
    }

    private static boolean isWithin(String target, String wanted) {
        return target.equals(wanted) || target.startsWith(wanted.endsWith("/") ? wanted : wanted + "/");
    }

    private static String who(List<Identity> identities) {
        return identities.stream()
                .map(Identity::withoutSecret)
                .map(identity -> StrangersText.safe(identity.scheme() + ":" + identity.id(), TEXT_MAX))
                .collect(Collectors.joining(",", "[", "]"));
    }
}
