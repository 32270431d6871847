package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads all journal segments in order. Within a segment, reading stops at the first batch that does not continue from
 * the previous batch. Zeros or garbage may follow a segment's last valid batch, provided that a later segment continues
 * from that batch. Recovery can therefore start a new segment instead of rewriting an old one.
 */
final class JournalReader {
    private final FileSystemPort files;
    private final PeerId self;
    private final int formatMax;
    private final List<Segment> segments = new ArrayList<>();
    private final List<String> obsoleteFiles = new ArrayList<>();
    private final List<ReplicatedEntry> entries = new ArrayList<>();
    private final AcceptedTail accepted = new AcceptedTail();
    /**
     * Multi-Paxos: the decided values at or before {@link #base}. They cannot be turned into log entries yet. An
     * entry's chain hash depends on the previous entry, which has been trimmed, so a checkpoint must first supply the
     * starting hash.
     */
    private final AcceptedTail beforeBase = new AcceptedTail();

    private int format = SemanticsVersion.FOUNDING;
    private HardState state = HardState.first("");
    private Zxid base = Zxid.ZERO;
    private long baseChain = ChainHash.EMPTY;
    private final TreeMap<Long, Long> runs = new TreeMap<>();
    private long lastNumber;
    private int lastCrc;
    private long durable;
    private long highestNumber;
    private long lastHeader;
    private int end;
    /** Whether the first segment read depends on a deleted one, because a crash interrupted trimming. */
    private boolean startsAfterDeletedSegment;

    private boolean trimmed;

    private JournalReader(FileSystemPort files, PeerId self, int formatMax) {
        this.files = files;
        this.self = self;
        this.formatMax = formatMax;
    }

    /**
     * Reads and verifies the journal without changing it.
     *
     * @throws DataDirectoryException if the journal belongs to another peer, or its format exceeds {@code formatMax}
     */
    static JournalContents read(FileSystemPort files, PeerId self, int formatMax) throws IOException {
        List<String> names = files.list().stream().filter(Segment::isName).toList();
        int first = 0;
        JournalContents contents = null;
        while (contents == null) {
            contents = new JournalReader(files, self, formatMax).readFrom(names, first++);
        }
        return contents;
    }

    /**
     * Reads the journal, starting at segment {@code first}. Trimming deletes the oldest segments one by one, so a crash
     * can leave behind segments that are unusable without a deleted one. Skipping these leftovers loses nothing, and
     * the caller checks that there is no gap between the checkpoint and the remaining journal.
     *
     * @param first the index of the segment to start at; earlier segments are known to be leftovers
     * @return null if segment {@code first} is a leftover too
     */
    private @Nullable JournalContents readFrom(List<String> names, int first) throws IOException {
        byte[] lastBytes = new byte[0];
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            highestNumber = Math.max(highestNumber, Segment.firstNumber(name));
            if (i < first) {
                obsoleteFiles.add(name);
                continue;
            }
            byte[] bytes = readFile(name);
            if (isNext(bytes, i == first)) {
                lastBytes = bytes;
                readSegment(name, bytes);
                if (startsAfterDeletedSegment) {
                    return null;
                }
            } else {
                obsoleteFiles.add(name);
            }
        }
        scanPastEnd(lastBytes);
        highestNumber = Math.max(highestNumber, Math.max(lastNumber, durable));
        return new JournalContents(
                format,
                state,
                base,
                baseChain,
                entries,
                accepted.all(),
                trimmed,
                beforeBase,
                runs,
                lastNumber,
                lastCrc,
                durable,
                highestNumber,
                Math.max(lastNumber, lastHeader),
                segments,
                obsoleteFiles,
                end);
    }

    private byte[] readFile(String name) throws IOException {
        try (FileSystemPort.OpenFile file = files.open(name)) {
            return file.read(0, Math.toIntExact(file.size()));
        }
    }

    /**
     * Whether the file's first batch continues from the last batch read.
     *
     * @param first whether this is the oldest segment, which has no predecessor to check against
     */
    private boolean isNext(byte[] bytes, boolean first) throws IOException {
        BatchHeader header = validHeader(bytes, 0);
        if (header == null) {
            return false;
        }
        SegmentStart start = body(header, bytes, 0).start();
        if (start == null) {
            return false;
        }
        boolean chained =
                header.number() > lastNumber && start.previousNumber() == lastNumber && header.previousCrc() == lastCrc;
        return first || chained;
    }

    private void readSegment(String name, byte[] bytes) throws IOException {
        int at = 0;
        Segment segment = null;
        for (BatchHeader header = validHeader(bytes, at); header != null; header = validHeader(bytes, at)) {
            BatchBody body = body(header, bytes, at);
            if (segment == null) {
                segment = begin(name, body.start());
            } else if (header.number() != lastNumber + 1 || header.previousCrc() != lastCrc) {
                break;
            }
            for (DurableRecord record : body.records()) {
                segment.note(record);
                startsAfterDeletedSegment |=
                        record instanceof DurableRecord.TruncateAfter truncate && base.isAfter(truncate.last());
                if (startsAfterDeletedSegment) {
                    return;
                }
                applyRecord(record);
            }
            state = state.withCommitted(Zxid.max(state.committed(), new Zxid(header.committed())));
            checkEnd(header);
            format = Math.max(format, header.format());
            boolean consecutive = !runs.isEmpty() && header.number() == lastNumber + 1;
            runs.put(consecutive ? runs.lastKey() : header.number(), header.number());
            lastNumber = header.number();
            lastCrc = header.crc();
            durable = Math.max(durable, header.durable());
            at += header.batchBytes();
            segment.readUpTo(at);
        }
        end = at;
    }

    private Segment begin(String name, @Nullable SegmentStart start) throws IOException {
        if (start == null) {
            throw new IOException("journal segment " + name + " does not start with a hard state record");
        }
        if (segments.isEmpty() || start.reset()) {
            entries.clear();
            accepted.clear();
            beforeBase.clear();
            base = start.state().last();
            baseChain = start.state().chain();
            startsAfterDeletedSegment = !start.state().chainKnown();
            trimmed = start.previousNumber() > 0 && !start.reset();
        } else if (start.state().last().isAfter(state.last()) && !accepted.isEmpty()) {
            // This segment was created at startup, and its hard state marks more slots as decided than the preceding
            // Decided records do. Turn the accepted values of those slots into log entries.
            decide(start.state().last(), start.state().chain());
        } else if (!start.state().last().equals(state.last())) {
            throw new IOException("journal segment " + name + " starts at zxid "
                    + start.state().last() + ", but the previous segment ends at zxid " + state.last());
        }
        state = start.state();
        Segment segment = new Segment(name, state);
        segments.add(segment);
        return segment;
    }

    private void applyRecord(DurableRecord record) throws IOException {
        if (record instanceof DurableRecord.Append append) {
            ReplicatedEntry entry = append.entry();
            if (!entry.isChainedTo(lastEntry(), lastChain())) {
                throw new IOException("journal entry " + entry.zxid() + " does not follow entry " + lastEntry()
                        + ": its previous zxid or chain hash does not match");
            }
            entries.add(entry);
            accepted.dropUpTo(entry.zxid());
        } else if (record instanceof DurableRecord.Accepted vote) {
            accepted.put(vote);
        } else if (record instanceof DurableRecord.Decided decided) {
            decide(decided.last(), decided.chain());
        } else if (record instanceof DurableRecord.TruncateAfter truncate) {
            while (!entries.isEmpty() && lastEntry().isAfter(truncate.last())) {
                entries.remove(entries.size() - 1);
            }
        } else if (record instanceof DurableRecord.SnapshotInstalled installed) {
            entries.clear();
            accepted.clear();
            beforeBase.clear();
            base = installed.zxid();
            baseChain = installed.chain();
            trimmed = false;
        }
        state = state.after(record);
    }

    /**
     * Turns the accepted values up to {@code last} into log entries. If some values are missing, their segments were
     * trimmed after a checkpoint. The log then starts at {@code last}, and {@link JournalRecovery#extendBackTo} later
     * extends it back to the checkpoint.
     */
    private void decide(Zxid last, long chain) throws IOException {
        List<ReplicatedEntry> decided = accepted.chained(lastEntry(), lastChain(), last);
        if (decided == null) {
            beforeBase.clear();
            accepted.upTo(last).forEach(beforeBase::put);
        }
        accepted.dropUpTo(last);
        if (decided == null) {
            entries.clear();
            base = last;
            baseChain = chain;
            return;
        }
        entries.addAll(decided);
        if (lastChain() != chain) {
            throw new IOException(
                    "the journal's accepted Multi-Paxos values up to slot " + last + " differ from the decided values");
        }
    }

    /** Checks that the header and the records agree on the last zxid. A mismatch is a bug, not disk corruption. */
    private void checkEnd(BatchHeader header) throws IOException {
        if (header.after() != state.last().value() || !state.last().equals(lastEntry())) {
            throw new IOException("journal batch " + header.number() + " ends at zxid " + lastEntry()
                    + ", but its header records zxid "
                    + new Zxid(header.after()));
        }
        state = state.at(lastEntry(), lastChain(), true);
    }

    private Zxid lastEntry() {
        return entries.isEmpty() ? base : entries.get(entries.size() - 1).zxid();
    }

    private long lastChain() {
        return entries.isEmpty() ? baseChain : entries.get(entries.size() - 1).chain();
    }

    /**
     * Scans for readable headers after the last valid batch. They are used only to learn which batches were fsynced,
     * which distinguishes corruption from a torn tail.
     */
    private void scanPastEnd(byte[] lastSegment) throws IOException {
        scan(lastSegment, end);
        for (String name : obsoleteFiles) {
            scan(readFile(name), 0);
        }
    }

    private void scan(byte[] bytes, int from) {
        for (int at = from; at <= bytes.length - BatchHeader.BYTES; at += 8) {
            BatchHeader header = BatchHeader.read(bytes, at);
            if (header != null && header.peer() == self.value() && header.number() > header.durable()) {
                durable = Math.max(durable, header.durable());
                lastHeader = Math.max(lastHeader, header.number());
            }
        }
    }

    private @Nullable BatchHeader validHeader(byte[] bytes, int at) throws IOException {
        BatchHeader header = BatchHeader.read(bytes, at);
        if (header == null) {
            return null;
        }
        if (header.format() > formatMax) {
            throw new DataDirectoryException("The journal in " + files.location() + " has format " + header.format()
                    + "; this version reads up to " + formatMax + ": start a newer version.");
        }
        if (header.peer() != self.value()) {
            throw new DataDirectoryException("The journal in " + files.location() + " belongs to peer " + header.peer()
                    + ", and this is peer " + self + ": correct the peer id or the data directory.");
        }
        return header.hasValidBody(bytes, at) ? header : null;
    }

    private static BatchBody body(BatchHeader header, byte[] bytes, int at) throws IOException {
        try {
            return BatchBody.read(bytes, at + BatchHeader.BYTES, header.bodyLength());
        } catch (MalformedBytesException malformed) {
            throw new IOException(
                    "journal batch " + header.number() + " has a valid CRC but malformed records", malformed);
        }
    }
}
