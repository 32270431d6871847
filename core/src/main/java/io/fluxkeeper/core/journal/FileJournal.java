package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.rules.Rule;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The journal, stored in segment files. {@code core/docs/internals/storage.md} describes the formats and the write
 * order.
 */
public final class FileJournal implements Journal {
    private final FileSystemPort files;
    private final JournalSettings settings;
    private final BlobFiles blobs;
    private final PeerId self;
    private final SyncMarker syncMarker;
    private final List<Segment> segments;
    private final ByteBuffer buffer = SegmentWriter.newBuffer();
    private final Preallocation preallocation;

    private SegmentWriter writer;
    private BatchOutput output;
    private HardState state;
    /**
     * The format version of new batches, which keeps older releases from opening data that they do not understand. The
     * version never decreases. Otherwise that protection would end once the batches with the higher version were
     * trimmed.
     */
    private int format;

    private long lastNumber;
    private int lastCrc;
    private long durable;
    /** The highest slot that Multi-Paxos has accepted; it may be beyond the last entry. */
    private Zxid highestAccepted = Zxid.ZERO;

    /** The position after which a reader of the remaining segments finds every entry, and the segment that establishes it. */
    private Zxid base;

    private Segment baseSegment;

    private boolean hardStateChanged;
    private boolean failed;
    /** The content of {@code peer.ensemble}. */
    private PersistedMembership membership;

    private FileJournal(FileSystemPort files, JournalSettings settings, JournalRecovery found, BlobFiles blobs)
            throws IOException {
        JournalContents contents = found.contents();
        this.files = files;
        this.blobs = blobs;
        this.settings = settings;
        this.preallocation = new Preallocation(settings.aheadBytes());
        this.self = found.self();
        this.segments = new ArrayList<>(contents.segments());
        this.state = found.state();
        this.format = found.format();
        this.membership = EnsembleFile.readIfIntact(files);
        this.lastNumber = found.highestNumber();
        this.lastCrc = contents.lastCrc();
        this.durable = contents.lastNumber();
        found.accepted().forEach(vote -> highestAccepted = Zxid.max(highestAccepted, vote.slot()));
        segments.forEach(segment -> blobs.named(segment.name()).batchesEndAt(segment.readBytes()));
        makeDurable(contents);
        SegmentStart start = new SegmentStart(contents.lastNumber(), found.reset(), state);
        this.writer = newSegment();
        this.output = new BatchOutput(settings.pieceBytes(), writer, blobs.addSegment(nextSegmentName()));
        this.base = found.base();
        this.baseSegment = segments.get(segments.size() - 1);
        add(start, List.of());
        forceBatches();
        this.syncMarker = SyncMarker.open(files, found.self(), found.newestSlot());
        writeSyncMarker();
        syncMarker.force();
        clean(contents, found.reset() || found.damageFound() != null);
        renameFilesOnce();
    }

    /**
     * Opens the journal for writing after recovery. It first writes one batch, numbered {@link #lastNumber}, with the
     * hard state and the outcome of recovery. Obsolete data is removed only after that batch is durable, so a crash at
     * any point leads to the same result at the next startup.
     */
    public static FileJournal start(
            FileSystemPort files, JournalSettings settings, JournalRecovery found, BlobFiles values)
            throws IOException {
        return new FileJournal(files, settings, found, values);
    }

    /** The number of the last batch. The next batch must have this number plus one. */
    public long lastNumber() {
        return lastNumber;
    }

    @Override
    public void append(List<JournalBatch> batches) throws IOException {
        begin();
        boolean hasMembership = persistMembership(batches);
        for (JournalBatch batch : batches) {
            Invariant.check(
                    batch.number() == lastNumber + 1,
                    "journal batch numbers must be consecutive, but batch %s follows batch %s",
                    batch.number(),
                    lastNumber);
            add(hasMembership ? batch.journalRecordsOnly() : batch);
        }
        forceBatches();
        writeSyncMarker();
        if (hardStateChanged) {
            syncMarker.force();
            hardStateChanged = false;
        }
        renameFilesOnce();
        failed = false;
    }

    private void writeSyncMarker() throws IOException {
        syncMarker.write(durable, state, Zxid.max(state.last(), highestAccepted), format);
    }

    /**
     * Renames the data files from {@code .log} to {@code .dat} once the journal's format version allows it. An older
     * release does not recognize the renamed files, and would conclude that the journal is lost. This method therefore
     * first fsyncs the sync marker, whose new format makes an older release reject the directory.
     */
    private void renameFilesOnce() throws IOException {
        if (Rule.DATA_SUFFIX.holdsAt(format) && !blobs.suffix().equals(DataFileNames.SUFFIX)) {
            syncMarker.force();
            writer.close(); // all its batches are durable
            blobs.migrateFileSuffix();
            BlobFile active = blobs.named(segments.get(segments.size() - 1).name());
            writer.resume(files.open(active.name()));
            files.syncDirectory();
        }
    }

    private String nextSegmentName() {
        return Segment.nameOf(lastNumber + 1, blobs.suffix());
    }

    /**
     * Writes the newest membership update in the batches to {@code peer.ensemble}, and returns whether there was an
     * update. Call this before writing the batches, because their other records may depend on the update.
     */
    private boolean persistMembership(List<JournalBatch> batches) throws IOException {
        PersistedMembership newest = null;
        for (JournalBatch batch : batches) {
            for (DurableRecord record : batch.records()) {
                newest = record instanceof DurableRecord.MembershipUpdate update ? update.memory() : newest;
            }
        }
        if (newest != null) {
            EnsembleFile.write(files, newest);
            membership = newest;
        }
        return newest != null;
    }

    @Override
    public void idle(Zxid committed) throws IOException {
        begin();
        if (committed.isAfter(state.committed())) {
            state = state.withCommitted(committed);
            writeSyncMarker();
        }
        syncMarker.forceInBackground(files);
        writer.preallocate();
        failed = false;
    }

    @Override
    public void trim(Zxid zxid) throws IOException {
        begin();
        int keepFrom = firstToKeep(zxid);
        for (Segment segment : segments.subList(0, keepFrom)) {
            retire(segment.name());
        }
        segments.subList(0, keepFrom).clear();
        if (keepFrom > 0) {
            if (!segments.contains(baseSegment)) {
                baseSegment = segments.get(0);
                base = baseSegment.start().last();
            }
            files.syncDirectory();
        }
        failed = false;
    }

    @Override
    public void distrustState() throws IOException {
        begin();
        DistrustedState.mark(files);
        failed = false;
    }

    @Override
    public long freeBytes() throws IOException {
        return files.freeBytes();
    }

    @Override
    public void close() throws IOException {
        try (syncMarker;
                SegmentWriter closing = writer) {
            if (!failed) {
                syncMarker.force();
                closing.truncateUnused();
                recreateDeleted();
            }
        }
    }

    @Override
    public List<String> recreateDeleted() throws IOException {
        List<String> present = files.list();
        List<String> recreated = new ArrayList<>();
        if (!present.contains(SyncMarker.NAME)) {
            syncMarker.recreateIn(files);
            recreated.add(SyncMarker.NAME);
        }
        if (!present.contains(EnsembleFile.NAME) && !membership.equals(PersistedMembership.NONE)) {
            EnsembleFile.write(files, membership);
            recreated.add(EnsembleFile.NAME);
        }
        return recreated;
    }

    /**
     * Begins an operation by setting {@link #failed}. The caller clears the flag when the operation succeeds. After an
     * exception the flag stays set, so the journal rejects all further operations.
     */
    private void begin() {
        Invariant.check(!failed, "the journal must not be used after an error");
        failed = true;
    }

    private void add(JournalBatch batch) throws IOException {
        long bytesMax = BatchBody.bytesMax(batch.records());
        preallocation.written(bytesMax, batch.records().size());
        format = Math.max(format, batch.format());
        state = state.withCommitted(Zxid.max(state.committed(), batch.committed()));
        if (output.fits(bytesMax) && !batch.startsSegment()) {
            add(null, batch.records());
        } else {
            forceBatches();
            writer.close();
            writer = newSegment();
            output = new BatchOutput(settings.pieceBytes(), writer, blobs.addSegment(nextSegmentName()));
            add(new SegmentStart(lastNumber, false, state), batch.records());
        }
    }

    private void forceBatches() throws IOException {
        if (durable < lastNumber) {
            output.force();
            durable = lastNumber;
        }
    }

    private SegmentWriter newSegment() throws IOException {
        Segment segment = new Segment(nextSegmentName(), state);
        SegmentWriter created = SegmentWriter.create(files, segment.name(), settings, preallocation, buffer);
        segments.add(segment);
        return created;
    }

    private void add(@Nullable SegmentStart start, List<DurableRecord> records) throws IOException {
        Segment segment = segments.get(segments.size() - 1);
        Zxid before = state.last();
        for (DurableRecord record : records) {
            check(record);
            segment.note(record);
            if (record instanceof DurableRecord.Accepted vote) {
                highestAccepted = Zxid.max(highestAccepted, vote.slot());
            } else if (record instanceof DurableRecord.SnapshotInstalled installed) {
                base = installed.zxid();
                baseSegment = segment;
            }
            hardStateChanged |= record instanceof DurableRecord.Epochs
                    || record instanceof DurableRecord.Promised
                    || record instanceof DurableRecord.MembershipMark
                    || record instanceof DurableRecord.SnapshotInstalled;
            state = state.after(record);
        }
        BatchHeader header = BatchHeader.open(
                format, self, lastNumber + 1, durable, state.committed(), before, state.last(), lastCrc);
        lastCrc = output.add(start, records, header);
        lastNumber++;
    }

    private void check(DurableRecord record) {
        if (record instanceof DurableRecord.Append append) {
            ReplicatedEntry entry = append.entry();
            boolean follows = state.chainKnown()
                    ? entry.isChainedTo(state.last(), state.chain())
                    : entry.previous().equals(state.last());
            if (!follows || !entry.zxid().isAfter(state.last())) {
                throw new Invariant.Broken("gap in the journal: entry " + entry.zxid() + " (predecessor "
                        + entry.previous() + ") cannot be appended after " + state.last());
            }
        } else if (record instanceof DurableRecord.Accepted accepted) {
            Invariant.check(
                    accepted.slot().isAfter(state.last()),
                    "cannot accept a value for Multi-Paxos slot %s: the log is already decided up to %s",
                    accepted.slot(),
                    state.last());
        } else if (record instanceof DurableRecord.Decided decided) {
            Invariant.check(
                    !state.last().isAfter(decided.last()),
                    "the last decided Multi-Paxos slot must not move backwards from %s to %s",
                    state.last(),
                    decided);
        } else if (record instanceof DurableRecord.TruncateAfter truncate) {
            // JournalReader would skip the segments up to this one, as leftovers of an interrupted trim.
            Invariant.check(
                    !base.isAfter(truncate.last()),
                    "cannot truncate the journal to %s: it begins after %s",
                    truncate.last(),
                    base);
        } else if (record instanceof DurableRecord.Epochs epochs) {
            Invariant.check(
                    epochs.accepted() >= state.accepted(),
                    "the accepted epoch must not move backwards from %s to %s",
                    state.accepted(),
                    epochs.accepted());
        }
    }

    /**
     * Fsyncs the recovered batches and the sync marker, which a crashed process may have left only in the page cache.
     * The batches must be durable before anything depends on them. The marker's newer slot must be durable before the
     * next write overwrites its older slot, or a crash could leave both slots invalid.
     */
    private void makeDurable(JournalContents contents) throws IOException {
        if (!contents.segments().isEmpty()) {
            force(contents.segments().get(contents.segments().size() - 1).name());
        }
        if (SyncMarker.exists(files)) {
            force(SyncMarker.NAME);
        }
    }

    private void force(String name) throws IOException {
        try (FileSystemPort.OpenFile file = files.open(name)) {
            file.force();
        }
    }

    private void retire(String segment) throws IOException {
        if (Rule.VALUES_IN_JOURNAL.holdsAt(format)) {
            blobs.enableRetention();
        }
        blobs.retire(segment);
    }

    /**
     * Truncates the last recovered segment after its valid batches, and retires the obsolete segments.
     *
     * @param keepsTail whether to skip the truncation. After damage, the bytes beyond the last readable batch may hold
     *     blobs that this peer or another peer needs
     */
    private void clean(JournalContents contents, boolean keepsTail) throws IOException {
        if (!contents.segments().isEmpty() && !keepsTail) {
            Segment last = contents.segments().get(contents.segments().size() - 1);
            try (FileSystemPort.OpenFile file = files.open(last.name())) {
                if (file.size() > contents.lastSegmentBytes()) {
                    file.truncate(contents.lastSegmentBytes());
                    file.force();
                }
            }
        }
        for (String name : contents.obsoleteFiles()) {
            retire(name);
        }
        files.syncDirectory();
    }

    /**
     * Returns the index of the first segment that trimming must keep. Trimming keeps the active segment, and any
     * segment that holds the target position of a later log truncation. It also keeps segments with Multi-Paxos votes
     * that are not yet recorded as decided, because without those votes the journal would appear to end before the
     * checkpoint.
     *
     * <p>A crash during trimming may leave some earlier segments behind. {@link JournalReader} skips such a segment if
     * it depends on a deleted one.
     */
    private int firstToKeep(Zxid zxid) {
        int keepFrom = 0;
        Zxid known = Zxid.min(zxid, state.last());
        for (int i = 1; i < segments.size() && !segments.get(i - 1).highest().isAfter(known); i++) {
            HardState start = segments.get(i).start();
            boolean canBegin = start.chainKnown()
                    && segments.subList(i, segments.size()).stream()
                            .noneMatch(later -> later.truncatesBelow(start.last()));
            if (canBegin) {
                keepFrom = i;
            }
        }
        return keepFrom;
    }
}
