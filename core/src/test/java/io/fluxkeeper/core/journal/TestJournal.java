package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A journal together with its expected contents. */
public final class TestJournal implements AutoCloseable {
    static final PeerId SELF = new PeerId(1);
    /** Small enough that a few dozen entries fill a segment. */
    public static final JournalSettings SMALL = new JournalSettings(4096, 1024, 256);

    final JournalRecovery found;
    final FileJournal journal;
    final List<ReplicatedEntry> history = new ArrayList<>();
    private Zxid last;
    private long chain;
    private Zxid committed;
    private long number;

    private TestJournal(FileSystemPort files, JournalSettings settings, JournalRecovery found) throws IOException {
        this.found = found;
        if (found.stateFile().isEmpty()) {
            found.useStateFile("state-0.mv");
        }
        this.journal = FileJournal.start(files, settings, found, BlobFiles.open(files, settings));
        this.history.addAll(found.entries());
        this.last = found.last();
        this.chain = history.isEmpty()
                ? found.baseChain()
                : history.get(history.size() - 1).chain();
        this.committed = found.committed();
        this.number = journal.lastNumber();
    }

    static TestJournal open(FileSystemPort files) throws IOException {
        return open(files, SMALL);
    }

    static TestJournal open(FileSystemPort files, JournalSettings settings) throws IOException {
        return new TestJournal(files, settings, read(files));
    }

    /** Opens the journal of a single-peer ensemble with --accept-loss. */
    static TestJournal openAcceptingLoss(FileSystemPort files) throws IOException {
        return new TestJournal(files, SMALL, JournalRecovery.read(files, SELF, true, true));
    }

    /** Reads the journal without changing it, like the first step of startup. */
    static JournalRecovery read(FileSystemPort files) throws IOException {
        return JournalRecovery.read(files, SELF, false, false);
    }

    /** Opens the journal of a bootstrapped peer of ensemble 77. */
    static TestJournal founded(FileSystemPort files) throws IOException {
        TestJournal opened = open(files);
        opened.append(List.of(new DurableRecord.MembershipMark(Membership.FOUNDED, 77)));
        return opened;
    }

    static byte[] payload(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Appends and syncs one batch. */
    void append(List<DurableRecord> records) throws IOException {
        append(batch(records));
    }

    void append(JournalBatch... group) throws IOException {
        journal.append(List.of(group));
    }

    /** Appends and syncs a batch that contains the next entry. */
    ReplicatedEntry appendEntry(String payload) throws IOException {
        ReplicatedEntry entry = next(payload);
        append(List.of(new DurableRecord.Append(entry)));
        return entry;
    }

    void appendEntries(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            appendEntry("an entry of a usual length, number " + i);
        }
    }

    /** Creates the next entry without appending it. */
    ReplicatedEntry next(String payload) {
        return next(last.epoch() == 0 ? Zxid.of(1, 1) : last.next(), payload);
    }

    ReplicatedEntry next(Zxid zxid, String payload) {
        ReplicatedEntry entry = ReplicatedEntry.after(last, chain, zxid, payload(payload));
        history.add(entry);
        last = zxid;
        chain = entry.chain();
        return entry;
    }

    JournalBatch batch(List<DurableRecord> records) {
        return new JournalBatch(++number, committed, records);
    }

    void truncateAfter(Zxid zxid) throws IOException {
        history.removeIf(entry -> entry.zxid().isAfter(zxid));
        last = zxid;
        chain = history.isEmpty()
                ? ChainHash.EMPTY
                : history.get(history.size() - 1).chain();
        append(List.of(new DurableRecord.TruncateAfter(zxid)));
    }

    void install(String file, Zxid zxid, long newChain) throws IOException {
        history.clear();
        last = zxid;
        chain = newChain;
        append(List.of(new DurableRecord.SnapshotInstalled(file, zxid, newChain, 5)));
    }

    void setCommitted(Zxid zxid) {
        committed = zxid;
    }

    Zxid last() {
        return last;
    }

    long chain() {
        return chain;
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }

    static List<String> segments(FileSystemPort files) throws IOException {
        return files.list().stream().filter(Segment::isName).toList();
    }

    static List<String> texts(List<ReplicatedEntry> entries) {
        return entries.stream()
                .map(entry -> entry.zxid() + " " + new String(entry.payload(), StandardCharsets.UTF_8))
                .toList();
    }
}
