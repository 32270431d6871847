package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AcceptedTail;
import io.fluxkeeper.core.consensus.DurableRecord;
import io.fluxkeeper.core.consensus.Membership;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a damaged journal ended, which is as far as its peer can have acknowledged anything. The sidecar says so for its batch, and
 * all fsynced batches after that one must be intact. Earlier batches may be damaged.
 */
public final class AcknowledgedLog {

    private final Sidecar.@Nullable Slot slot;
    /** Multi-Paxos: the votes after the last unreadable batch, which no lost vote can have replaced. */
    private final AcceptedTail votes = new AcceptedTail();

    private HardState state;
    private String stateFile = "";
    private int format = SemanticsVersion.FOUNDING;
    private Zxid highestVote = Zxid.ZERO;
    /** The last batch that {@link #state} covers. */
    private long covered;

    private long lastHeader;
    private long lastIntact;
    private long durable;
    private boolean lostBatches;

    private AcknowledgedLog(Sidecar.@Nullable Slot slot) {
        this.slot = slot;
        this.state = slot == null ? HardState.first("") : slot.state();
        this.covered = slot == null ? 0 : slot.lastBatch();
    }

    public static AcknowledgedLog read(FileSystemPort files, PeerId self) throws IOException {
        List<Sidecar.Slot> slots = Sidecar.read(files, self);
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
        // The segments after a sidecar that was not fsynced may have been trimmed. The first one left repeats the whole
        // state.
        boolean follows = previous == covered || start != null && lastIntact == 0 && !lostBatches;
        if (extendsState && (body == null || !follows)) {
            lostBatches |= lastIntact == 0;
            return; // a torn tail, unless a later header calls it fsynced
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
            } else if (record instanceof DurableRecord.StateInstalled installed) {
                stateFile = installed.file();
                votes.clear();
            }
        }
    }

    /**
     * Whether this is a voter's journal, and its end is known. The sidecar is not fsynced after each batch, so if the files end
     * before its batch, later ones may be missing too.
     */
    public boolean isEndKnown() {
        return slot != null
                && state.membership() == Membership.FOUNDED
                && lastHeader >= slot.lastBatch()
                && covered >= durable;
    }

    /** The state file that the last intact batch names; empty if none does. */
    public String stateFile() {
        return stateFile;
    }

    /** The semantics version that is needed to read the entries. */
    public int format() {
        return format;
    }

    public long ensembleId() {
        return state.ensembleId();
    }

    /** The epoch, or ballot, that the peer had promised. */
    public long promised() {
        return state.accepted();
    }

    public long currentEpoch() {
        return state.current();
    }

    /** The end of the history; under Multi-Paxos, of the decided entries. */
    public Zxid last() {
        return state.last();
    }

    /** At {@link #last}; null right after a truncation. */
    public @Nullable Long chain() {
        return state.chainKnown() ? state.chain() : null;
    }

    public Zxid committed() {
        return state.committed();
    }

    /** Multi-Paxos: no vote was for a higher slot. Null if batches are lost and the sidecar is too old a format to say. */
    public @Nullable Zxid highestVote() {
        Zxid recorded = slot == null ? null : slot.highest();
        if (recorded == null) {
            return lostBatches ? null : highestVote;
        }
        return Zxid.max(recorded, highestVote);
    }

    /** Multi-Paxos: the peer's last vote for that slot; null if it had none, or may have had another. */
    public DurableRecord.@Nullable Accepted voteFor(Zxid undecided) {
        return votes.at(undecided);
    }
}
