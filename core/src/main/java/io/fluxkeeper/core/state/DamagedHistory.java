package io.fluxkeeper.core.state;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AcceptedTail;
import io.fluxkeeper.core.consensus.DurableRecord;
import io.fluxkeeper.core.consensus.Entry;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateSalvage;
import io.fluxkeeper.core.store.StateStores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@code --accept-loss} can save of a damaged state file and the journal after it.
 *
 * @param stateFile a new {@link PartialState}
 * @param entries those that follow it; their chains mean nothing
 * @param losses for the operator
 */
record DamagedHistory(String stateFile, List<Entry> entries, String losses) {

    /**
     * A peer whose journal has an unknown end saves nothing unless it is alone. It cannot be repaired exactly, and its partial state
     * could then win against the intact one of another peer.
     *
     * @param givenUp the state file that this start has found damaged; empty if an earlier start did
     * @return null if nothing can be saved
     */
    static @Nullable DamagedHistory salvage(
            FileSystemPort files, StateDirectory stores, String givenUp, PeerId self, boolean alone)
            throws IOException {
        DamagedJournal copy = new DamagedJournal(files);
        if (givenUp.isEmpty() && copy.memory() == null) {
            return null;
        }
        FileSystemPort journal = givenUp.isEmpty() ? copy : files;
        AcknowledgedLog log = AcknowledgedLog.read(journal, self);
        List<String> names = givenUp.isEmpty() ? stores.setAside(log.stateFile()) : List.of(givenUp);
        if (names.isEmpty() || !alone && !log.isEndKnown()) {
            return null;
        }
        try (StateSalvage damaged = stores.salvage(names.get(0))) {
            StateMeta meta = damaged.meta();
            if (meta == null || meta.applied().equals(Zxid.ZERO)) {
                return null;
            }
            PartialState partial = new PartialState(damaged);
            StateStores.StateReceiver file = stores.receive();
            try {
                String name = partial.writeTo(file, meta, log.format());
                return new DamagedHistory(name, entriesAfter(meta, journal, self), partial.losses());
            } catch (IOException | RuntimeException failed) {
                file.abort();
                throw failed;
            }
        }
    }

    /** With the undecided votes of Multi-Paxos, which a peer that continues alone would decide. */
    private static List<Entry> entriesAfter(StateMeta state, FileSystemPort files, PeerId self) throws IOException {
        JournalRecovery journal = JournalRecovery.read(files, self, false, true);
        journal.reachBack(state.applied(), state.chain());
        List<Entry> logged = new ArrayList<>(journal.entries());
        for (DurableRecord.Accepted vote : journal.accepted()) {
            logged.add(new Entry(vote.slot(), AcceptedTail.previous(vote.slot()), vote.payload(), 0));
        }
        List<Entry> following = new ArrayList<>();
        Zxid last = state.applied();
        for (Entry entry : logged) {
            if (entry.previous().equals(last)) {
                following.add(entry);
                last = entry.zxid();
            }
        }
        return following;
    }
}
