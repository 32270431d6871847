package io.fluxkeeper.core.state;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A started peer with a minimal host that writes its log. */
final class StartedPeer implements AutoCloseable {
    final PeerRecovery.Recovered recovered;
    private final List<ReplicatedEntry> entries = new ArrayList<>();
    private long batch;
    private Zxid last;
    private long chain;

    StartedPeer(FileSystemPort files, StateDirectory stores, PeerRecovery.Options options) throws IOException {
        recovered = PeerRecovery.start(files, stores, options);
        batch = recovered.lastBatch();
        last = log().last();
        chain = log().entries().isEmpty()
                ? log().baseChain()
                : log().entries().get(log().entries().size() - 1).chain();
    }

    RecoveredLog log() {
        return recovered.log();
    }

    void found() throws IOException {
        append(new DurableRecord.MembershipMark(Membership.FOUNDED, 77));
    }

    void append(DurableRecord record) throws IOException {
        recovered.journal().append(List.of(new JournalBatch(++batch, Zxid.ZERO, List.of(record))));
    }

    void openSessions(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            log(new Transaction.OpenSession(4_000, StateHarness.PASSWORD_HASH));
        }
    }

    void log(Transaction.Body body) throws IOException {
        Zxid next = last.epoch() == 0 ? Zxid.of(1, 1) : last.next();
        ReplicatedEntry entry = ReplicatedEntry.after(
                last, chain, next, TransactionCodec.encode(StateHarness.transaction(1_000, body)));
        append(new DurableRecord.Append(entry));
        last = next;
        chain = entry.chain();
        entries.add(entry);
    }

    /** Applies entries up to that zxid and writes a checkpoint, as the store thread would. */
    void commitState(Zxid to) throws IOException {
        for (ReplicatedEntry entry : entries) {
            boolean executed = !entry.zxid().isAfter(recovered.state().applied());
            if (!executed && !entry.zxid().isAfter(to)) {
                recovered.state().apply(entry.zxid(), entry.payload());
                recovered
                        .store()
                        .stage(new StateDelta(
                                entry.zxid(),
                                entry.chain(),
                                recovered.state().digest(),
                                recovered.state().takeChanges()));
            }
        }
        recovered.store().commit();
    }

    @Override
    public void close() throws IOException {
        recovered.close();
    }
}
