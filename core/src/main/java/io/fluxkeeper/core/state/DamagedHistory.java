package io.fluxkeeper.core.state;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateSalvage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data salvaged from a standalone peer's damaged state file and journal, for {@code --accept-loss}. Members of an
 * ensemble do not use this class. They salvage their data after startup ({@code LossyRepair}), when they can also use
 * the other peers' copies.
 *
 * @param entries the log entries after the state; their chain hashes are not valid
 */
record DamagedHistory(PartialState.Written state, List<ReplicatedEntry> entries) {

    /**
     * Salvages the intact rows, and the log entries that follow them.
     *
     * @param abandonedFile the state file that this startup found damaged, or empty if there is none. Also empty if an
     *     earlier run found the damage while this peer was still a member of an ensemble
     * @return null if nothing can be salvaged
     */
    static @Nullable DamagedHistory salvage(
            FileSystemPort files, StateDirectory stores, String abandonedFile, PeerId self) throws IOException {
        DamagedJournal copy = new DamagedJournal(files);
        if (abandonedFile.isEmpty() && copy.membership() == null) {
            return null;
        }
        FileSystemPort journal = abandonedFile.isEmpty() ? copy : files;
        AcknowledgedLog log = AcknowledgedLog.read(journal, self);
        List<String> names = abandonedFile.isEmpty() ? stores.setAside(log.stateFile()) : List.of(abandonedFile);
        if (names.isEmpty()) {
            return null;
        }
        try (StateSalvage damaged = stores.salvage(names.get(0))) {
            StateMeta meta = damaged.meta();
            return meta == null || meta.applied().equals(Zxid.ZERO)
                    ? null
                    : new DamagedHistory(
                            PartialState.write(PartialState.Rows.of(damaged), meta, log.format(), stores),
                            entriesAfter(meta, journal, self));
        }
    }

    /**
     * Returns the consecutive log entries that follow the state's last applied zxid. Under Multi-Paxos, this includes
     * entries that are accepted but not yet chosen: this peer is now the only voter, so its own vote is enough to
     * choose them.
     */
    private static List<ReplicatedEntry> entriesAfter(StateMeta state, FileSystemPort files, PeerId self)
            throws IOException {
        JournalRecovery journal = JournalRecovery.read(files, self, false, true);
        journal.extendBackTo(state.applied(), state.chain());
        List<ReplicatedEntry> logged = new ArrayList<>(journal.entries());
        for (DurableRecord.Accepted vote : journal.accepted()) {
            logged.add(new ReplicatedEntry(vote.slot(), AcceptedTail.previous(vote.slot()), vote.payload(), 0));
        }
        List<ReplicatedEntry> following = new ArrayList<>();
        Zxid last = state.applied();
        for (ReplicatedEntry entry : logged) {
            if (entry.previous().equals(last)) {
                following.add(entry);
                last = entry.zxid();
            }
        }
        return following;
    }
}
