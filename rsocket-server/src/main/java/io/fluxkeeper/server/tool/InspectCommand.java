package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.protocol.LogSanitizer;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.IdentityFormat;
import io.fluxkeeper.server.tool.Outcomes.Outcome;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code fluxkeeper server inspect DIR}: lists the transactions in a stopped peer's journal. Read-only. */
@Command(
        name = "fluxkeeper server inspect",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Reads the data directory of a stopped peer, or a copy. Prints the membership and the last transactions",
            "in the journal: zxid, time, peer, identities, operations and outcome, but never znode data.",
            ""
        })
public final class InspectCommand extends StoppedPeerTool {
    public static final String NAME = "inspect";

    private static final int TEXT_MAX = 200;
    private static final int CHANGES_MAX = 10;

    @Option(
            names = "--last",
            paramLabel = "N",
            description = "Number of most recent transactions to print. Default: ${DEFAULT-VALUE}")
    private int last = 100;

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "Print only transactions that write at or below this path.")
    private @Nullable String path;

    @Override
    void run(FileSystemPort files, PeerId peer, TerminalOutput out) throws IOException {
        if (path != null && !path.startsWith("/")) {
            throw new UsageException("--path must start with /");
        } else if (last < 0) {
            throw new UsageException("--last must not be negative");
        }
        JournalRecovery journal = JournalRecovery.read(files, peer, false, false);
        out.println("peer " + peer + " of ensemble " + Long.toHexString(journal.ensembleId()) + ", "
                + journal.membership());
        out.println("members: " + members(files));
        out.println("journal: " + (journal.entries().size() + journal.accepted().size()) + " transactions after "
                + journal.base() + ", committed up to " + journal.committed());
        List<String> lines = lines(journal, outcomes(new MvStateStores(files, peer), journal, out));
        lines.subList(Math.max(0, lines.size() - last), lines.size()).forEach(out::println);
    }

    /**
     * Prepares the lookup of transaction outcomes. If the stored state is unusable for that, prints the reason and
     * returns null.
     */
    private static @Nullable Outcomes outcomes(MvStateStores stores, JournalRecovery journal, TerminalOutput out) {
        if (journal.base().equals(Zxid.ZERO)) {
            return Outcomes.fromTheBeginning();
        }
        try (StateStore store = stores.open(journal.stateFile())) {
            if (!journal.base().isAfter(store.meta().applied())) {
                return Outcomes.around(store, journal.base());
            }
            out.println("state: older than the start of the journal, so transaction outcomes are unknown");
        } catch (IOException unusable) {
            out.println("state: cannot be read: " + unusable.getMessage());
        }
        return null;
    }

    private List<String> lines(JournalRecovery journal, @Nullable Outcomes outcomes) {
        Map<Zxid, byte[]> requests = new LinkedHashMap<>();
        journal.entries().forEach(entry -> requests.put(entry.zxid(), entry.payload()));
        journal.accepted().forEach(vote -> requests.put(vote.slot(), vote.payload()));
        List<String> lines = new ArrayList<>();
        Zxid previous = journal.base();
        for (Map.Entry<Zxid, byte[]> request : requests.entrySet()) {
            Zxid zxid = request.getKey();
            Outcome outcome = null;
            if (outcomes != null && zxid.follows(previous)) { // the last slots of Multi-Paxos may have gaps
                outcome = outcomes.of(zxid, request.getValue());
                previous = zxid;
            }
            String line = line(zxid, request.getValue(), outcome);
            if (line != null) {
                lines.add(zxid.isAfter(journal.committed()) ? line + " (if it was committed)" : line);
            }
        }
        return lines;
    }

    private static String members(FileSystemPort files) throws IOException {
        try {
            PersistedMembership memory = EnsembleFile.read(files);
            JointConfig members = memory.members();
            return members == null ? "not known" : members.describe();
        } catch (EnsembleFile.Damaged damaged) {
            return String.valueOf(damaged.getMessage());
        }
    }

    /** Formats a transaction; null if {@code --path} filters it out. */
    private @Nullable String line(Zxid zxid, byte[] payload, @Nullable Outcome outcome) {
        if (payload.length == 0) {
            return path == null ? zxid + " nothing" : null;
        }
        Transaction transaction;
        try {
            transaction = TransactionCodec.decode(payload);
        } catch (MalformedBytesException unreadable) {
            return zxid + " cannot be read: " + unreadable.getMessage();
        }
        List<Operation> operations = transaction.body().operations();
        if (path != null
                && operations.stream().noneMatch(operation -> isWanted(operation.target()))
                && (outcome == null || outcome.changes().stream().noneMatch(change -> isWanted(change.path())))) {
            return null;
        }
        return zxid + " " + Instant.ofEpochMilli(transaction.timeMillis()) + " by peer "
                + transaction.origin().peer() + " "
                + formatIdentities(transaction.body().identities()) + " "
                + (operations.isEmpty()
                        ? transaction.body().getClass().getSimpleName()
                        : operations.stream()
                                .map(operation -> operation.getClass().getSimpleName() + " "
                                        + LogSanitizer.sanitize(operation.target(), TEXT_MAX))
                                .collect(Collectors.joining(", ")))
                + " => " + describe(outcome);
    }

    private String describe(@Nullable Outcome outcome) {
        if (outcome == null) {
            return "outcome unknown";
        }
        if (outcome.refusal() != null) {
            return "refused: " + outcome.refusal();
        }
        if (outcome.changes().isEmpty()) {
            return "no znode changed";
        }
        int more = outcome.changes().size() - CHANGES_MAX;
        return outcome.changes().stream()
                .sorted(Comparator.comparing(change -> !isWanted(change.path())))
                .limit(CHANGES_MAX)
                .map(change -> change.type().name().toLowerCase(Locale.ROOT).replace('_', ' ') + " "
                        + LogSanitizer.sanitize(change.path(), TEXT_MAX))
                .collect(Collectors.joining(", ", "", more > 0 ? ", and " + more + " more" : ""));
    }

    private boolean isWanted(String target) {
        String wanted = path;
        return wanted == null
                || target.equals(wanted)
                || target.startsWith(wanted.endsWith("/") ? wanted : wanted + "/");
    }

    private static String formatIdentities(List<Identity> identities) {
        return identities.stream()
                .map(Identity::withoutSecret)
                .map(identity -> LogSanitizer.sanitize(IdentityFormat.format(identity), TEXT_MAX))
                .collect(Collectors.joining(",", "[", "]"));
    }
}
