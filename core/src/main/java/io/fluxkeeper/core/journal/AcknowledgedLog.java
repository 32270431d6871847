package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs where a damaged journal ended. The peer cannot have acknowledged anything beyond that point. The {@link
 * SyncMarker} stores a batch number and the last zxid as of that batch. The reconstruction therefore tolerates damage
 * in that batch and earlier ones, but needs every later fsynced batch to be intact.
 */
public final class AcknowledgedLog {

    private final SyncMarker.@Nullable Slot slot;
    /**
     * Multi-Paxos: the votes found after the last unreadable batch. Earlier votes are dropped, because the unreadable
     * batch may have replaced them.
     */
    private final AcceptedTail votes = new AcceptedTail();

    private HardState state;
    private String stateFile = "";
    private int format = SemanticsVersion.FOUNDING;
    private Zxid highestVote = Zxid.ZERO;
    /** The number of the last journal batch whose effects are included in {@link #state}. */
    private long covered;

    private long lastHeader;
    private long lastIntact;
    private long durable;
    private boolean lostBatches;

    private AcknowledgedLog(SyncMarker.@Nullable Slot slot) {
        this.slot = slot;
        this.state = slot == null ? HardState.first("") : slot.state();
        this.covered = slot == null ? 0 : slot.lastBatch();
    }

    public static AcknowledgedLog read(FileSystemPort files, PeerId self) throws IOException {
        List<SyncMarker.Slot> slots = SyncMarker.read(files, self);
        AcknowledgedLog log = new AcknowledgedLog(slots.isEmpty() ? null : slots.get(0));
        for (String segment : JournalScan.segments(files)) {
            JournalScan.scan(files, segment, self, log::batch);
        }
        return log;
    }

    private void batch(BatchHeader header, @Nullable BatchBody body) {
        lastHeader = Math.max(lastHeader, header.number());
        durable = Math.max(durable, header.durable());
        format = Math.max(format, header.format());
        SegmentStart start = body == null ? null : body.start();
        long previous = start == null ? header.number() - 1 : start.previousNumber();
        boolean extendsState = header.number() > covered;
        // The sync marker can be stale, because it is not fsynced after every batch. Trimming may then have deleted the
        // batches between the marker's batch and the first remaining segment. That gap is harmless, because every
        // segment starts with a full copy of the hard state.
        boolean follows = previous == covered || start != null && lastIntact == 0 && !lostBatches;
        if (extendsState && (body == null || !follows)) {
            lostBatches |= lastIntact == 0;
            return; // treat the batch as a torn write, unless a later header shows that it was fsynced
        }
        if (body == null || previous != lastIntact && lastIntact != 0 || start == null && lastIntact == 0) {
            lostBatches = true;
            votes.clear();
        }
        if (body != null) {
            lastIntact = header.number();
            intactBatch(body, extendsState);
        }
        covered = Math.max(covered, header.number());
    }

    private void intactBatch(BatchBody body, boolean extendsState) {
        SegmentStart start = body.start();
        if (start != null) {
            stateFile = start.state().stateFile();
            state = extendsState ? start.state() : state;
            if (start.reset()) {
                votes.clear();
            }
        }
        for (DurableRecord record : body.records()) {
            state = extendsState ? state.after(record) : state;
            if (record instanceof DurableRecord.Accepted vote) {
                votes.put(vote);
                highestVote = Zxid.max(highestVote, vote.slot());
            } else if (record instanceof DurableRecord.Decided decided) {
                votes.dropUpTo(decided.last());
            } else if (record instanceof DurableRecord.SnapshotInstalled installed) {
                stateFile = installed.file();
                votes.clear();
            }
        }
    }

    /**
     * Whether the journal belongs to a voter and its last acknowledged entry is known. That entry is unknown if the
     * segments end before the batch recorded in the sync marker. The marker can be stale, so any number of later
     * batches may then be missing too.
     */
    public boolean isEndKnown() {
        return slot != null
                && state.membership() == Membership.FOUNDED
                && lastHeader >= slot.lastBatch()
                && covered >= durable;
    }

    /**
     * The name of the current state file, as recorded in the journal's intact batches; empty if they record no name.
     */
    public String stateFile() {
        return stateFile;
    }

    /** The semantics version needed to read the entries. */
    public int format() {
        return format;
    }

    public long ensembleId() {
        return state.ensembleId();
    }

    /** The epoch or ballot that the peer had promised. */
    public long promised() {
        return state.accepted();
    }

    public long currentEpoch() {
        return state.current();
    }

    /** The last log entry; under Multi-Paxos, the last decided one. */
    public Zxid last() {
        return state.last();
    }

    /** The chain hash at {@link #last}; null if the log was truncated and no entry has been appended since. */
    public @Nullable Long chain() {
        return state.chainKnown() ? state.chain() : null;
    }

    public Zxid committed() {
        return state.committed();
    }

    /**
     * Multi-Paxos: the highest slot that the peer voted for; null if unknown. If journal batches are lost, only the
     * sync marker can supply this value, and its old format does not record it.
     */
    public @Nullable Zxid highestVote() {
        Zxid recorded = slot == null ? null : slot.highest();
        if (recorded == null) {
            return lostBatches || votesHaveGap() ? null : highestVote;
        }
        return Zxid.max(recorded, highestVote);
    }

    /** A peer votes for consecutive slots, so a gap shows that the oldest segments were lost, and not merely trimmed. */
    private boolean votesHaveGap() {
        return votes.lastOr(last()).isAfter(votes.contiguousAfter(last()));
    }

    /**
     * Multi-Paxos: returns the peer's last vote for the slot. Returns null if the peer cast no vote, or if its last
     * vote may be in an unreadable batch.
     */
    public DurableRecord.@Nullable Accepted voteFor(Zxid undecided) {
        return votes.at(undecided);
    }
}
