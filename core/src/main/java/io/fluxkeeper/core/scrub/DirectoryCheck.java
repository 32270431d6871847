package io.fluxkeeper.core.scrub;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.UnsupportedStateVersionException;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.valuestore.BlobCheck;
import io.fluxkeeper.core.valuestore.BlobRefCollector;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Verifies the data directory of a stopped peer, using the same checks as startup. Changes nothing. */
public final class DirectoryCheck {
    /**
     * The result of checking one part of the directory.
     *
     * @param detail what was read, or what is wrong
     */
    public record Result(String part, boolean intact, String detail) {}

    private final FileSystemPort files;
    private final StateDirectory states;
    private final List<Result> results = new ArrayList<>();

    private DirectoryCheck(FileSystemPort files, StateDirectory states) {
        this.files = files;
        this.states = states;
    }

    /**
     * Checks the journal, the membership file, the state and its blobs.
     *
     * @throws DataDirectoryException if the directory belongs to another peer, was written by a newer version, or lacks
     *     its journal
     */
    public static List<Result> run(FileSystemPort files, StateDirectory states, PeerId peer) throws IOException {
        DirectoryCheck check = new DirectoryCheck(files, states);
        JournalRecovery journal = JournalRecovery.read(files, peer, false, false);
        check.journal(journal);
        check.members();
        for (String name : journal.stateFile().isEmpty() ? states.names() : List.of(journal.stateFile())) {
            check.state(name, journal);
        }
        return check.results;
    }

    private void journal(JournalRecovery journal) {
        String damage = journal.damageFound();
        int count = journal.entries().size() + journal.accepted().size();
        results.add(new Result(
                "journal", damage == null, damage == null ? count + " transactions after " + journal.base() : damage));
    }

    private void members() throws IOException {
        try {
            EnsembleFile.read(files);
        } catch (EnsembleFile.Damaged damaged) {
            results.add(new Result("members", false, String.valueOf(damaged.getMessage())));
        }
    }

    private void state(String name, JournalRecovery journal) throws IOException {
        try (StateStore store = states.open(name)) {
            Zxid applied = store.meta().applied();
            if (applied.equals(Zxid.ZERO)) {
                results.add(checkJournalCoverage(name + ", empty", store, journal));
                return;
            }
            StateMachine.Loader loader = StateMachine.loader(EnsembleSettings.DEFAULT);
            BlobRefCollector blobRefs = new BlobRefCollector();
            store.load((table, key, row) -> {
                loader.accept(table, key, row);
                blobRefs.accept(table, key, row);
            });
            StateMachine state = loader.finish(store.meta());
            results.add(
                    checkJournalCoverage(name + ", " + state.znodeCount() + " znodes at " + applied, store, journal));
            values(blobRefs, state.tree());
        } catch (DamagedStateException damaged) {
            results.add(new Result("state", false, String.valueOf(damaged.getMessage())));
        } catch (UnsupportedStateVersionException newer) {
            throw new DataDirectoryException(
                    "The state file " + name + " " + newer.getMessage() + ": use a newer version of Fluxkeeper.");
        }
    }

    /**
     * Checks that there is no gap between the checkpoint and the start of the journal. Recovery needs every transaction
     * that follows the checkpoint.
     */
    private static Result checkJournalCoverage(String detail, StateStore store, JournalRecovery journal) {
        journal.extendBackTo(store.meta().applied(), store.meta().chain());
        boolean gap = journal.base().isAfter(store.meta().applied());
        return new Result(
                "state", !gap, gap ? detail + ", but the journal starts later, at zxid " + journal.base() : detail);
    }

    private void values(BlobRefCollector blobRefs, ZnodeTree tree) throws IOException {
        try (BlobFiles values = BlobFiles.open(files, JournalSettings.DEFAULT)) {
            BlobCheck check = BlobCheck.of(values, blobRefs, tree);
            long lostCount = values.damage().count(BlobCondition.LOST);
            String read = blobRefs.sorted().size() + " large values"
                    + (lostCount == 0 ? "" : ", of which " + lostCount + " were already marked as lost");
            results.add(new Result("values", check.isPassed(), check.isPassed() ? read : check.describe()));
        }
    }
}
