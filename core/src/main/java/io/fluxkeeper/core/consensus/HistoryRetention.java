package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far a history must reach back: to what the state store has, to what state transfers under way begin from, and to
 * where the followers are that took such a state and have not caught up yet.
 */
public final class HistoryRetention {
    /** What is kept for returning followers while the disk is low. */
    private static final long DISK_LOW_BYTES_KEPT = 256 << 10;

    private final History history;
    private final int entriesKept;
    private final long bytesKept;
    /** For each state transfer given. */
    private final TreeMap<Long, Need> pins = new TreeMap<>();

    /** For each follower that took a state, from what it was sent last. It may lack more than is kept by itself. */
    private final TreeMap<PeerId, Need> catchingUp = new TreeMap<>();

    private final TransferPace pace;

    private Zxid stateCommitted;
    private boolean diskLow;

    /** The newest entry whose payload cannot be read. */
    private Zxid lostEntry = Zxid.ZERO;

    /**
     * @param after history is kept from there on
     * @param slowsWrites whether writes may have to wait for it: not for an observer
     */
    private record Need(Zxid after, boolean slowsWrites) {}

    /**
     * @param stateCommitted what the state store has
     * @param entriesKept entries kept all the same, within both numbers
     * @param bytesPinnedMax bytes that the history may take while it is kept for other peers
     */
    public HistoryRetention(
            History history, Zxid stateCommitted, int entriesKept, long bytesKept, long bytesPinnedMax) {
        this.history = history;
        this.stateCommitted = stateCommitted;
        this.entriesKept = entriesKept;
        this.bytesKept = bytesKept;
        this.pace = new TransferPace(bytesPinnedMax);
    }

    History history() {
        return history;
    }

    /** Lets go of followers that lack too much by now, and says anew how much may be written until the next tick. */
    public void tick(long now) {
        pace.tick(now, bytesAwaited());
        for (PeerId follower : List.copyOf(catchingUp.keySet())) {
            Need need = catchingUp.get(follower);
            if (need != null && pace.isOutrun(history.bytesKeptAfter(need.after()))) {
                forget(follower);
            }
        }
    }

    /** Whether a leader may take more at once than it must, in view of the state transfers under way. */
    public boolean hasTransferRoom() {
        return pace.hasRoom(bytesAwaited());
    }

    /** Whether writes have outrun the state transfers: they are to be given up. */
    public boolean isOutrun() {
        return pace.isOutrun(bytesPinned());
    }

    private long bytesPinned() {
        return pins.isEmpty() && catchingUp.isEmpty() ? 0 : history.bytes();
    }

    private long bytesAwaited() {
        long bytes = bytesPinned();
        return bytes > 0 && needs().anyMatch(Need::slowsWrites) ? bytes : 0;
    }

    private Stream<Need> needs() {
        return Stream.concat(pins.values().stream(), catchingUp.values().stream());
    }

    /**
     * This peer is through with everything up to there: it is packed. Soon, while it is new, since to a garbage collector
     * an object that lives for a second or two costs the most.
     */
    public void delivered(Zxid delivered) {
        history.pack(delivered, entriesKept, bytesKept);
    }

    /** The state store holds everything up to there: history may be forgotten as far as nobody else needs it. */
    public void stateCommitted(Zxid zxid, Zxid delivered) {
        stateCommitted = Zxid.max(stateCommitted, Zxid.min(zxid, delivered));
        trim();
    }

    /** History keeps deleted large values on the disk, so less of it is kept while space is short. */
    void diskLow(boolean low) {
        diskLow = low;
    }

    private void trim() {
        Zxid unneeded = needs().map(Need::after).reduce(stateCommitted, Zxid::min);
        long kept = diskLow ? Math.min(bytesKept, DISK_LOW_BYTES_KEPT) : bytesKept;
        boolean keeps = !lostEntry.isAfter(history.base());
        history.trim(unneeded, keeps ? entriesKept : 0, keeps ? kept : 0);
    }

    /** Drops the history up to that entry as soon as the state store covers it. */
    void entryLost(Zxid zxid) {
        lostEntry = Zxid.max(lostEntry, zxid);
        trim();
    }

    /** The state is another one, and durable. */
    public void stateInstalled(Zxid zxid) {
        stateCommitted = zxid;
    }

    // ---- for other peers

    /**
     * Keeps the history after {@code position} until {@link #taken} or {@link #unpin}.
     *
     * @param slowsWrites whether writes wait for this transfer if they have outrun earlier ones
     */
    public void pin(long transfer, Zxid position, boolean slowsWrites) {
        pins.put(transfer, new Need(position, slowsWrites));
    }

    /** A follower has that state, and what it was sent after it. What it lacks is kept until it has caught up, or is outrun. */
    public void taken(long transfer, PeerId by, Zxid sent) {
        Need pinned = pins.remove(transfer);
        if (pinned != null) {
            catchingUp.put(by, new Need(sent, pinned.slowsWrites()));
        }
    }

    /** What a follower was sent last. It has caught up once it lacks no more than is kept for a while without this. */
    public void sent(PeerId to, Zxid position) {
        Need need = catchingUp.get(to);
        if (need == null) {
            return;
        }
        catchingUp.put(to, new Need(position, need.slowsWrites()));
        if (history.bytesKeptAfter(position) <= bytesKept / 2 && history.countAfter(position) <= entriesKept / 2) {
            forget(to);
        }
    }

    /** That follower needs nothing any more, is gone, or begins anew. */
    public void forget(PeerId follower) {
        ended(catchingUp.remove(follower));
    }

    /** That transfer is over before its end. */
    public void unpin(long transfer) {
        ended(pins.remove(transfer));
    }

    /** Trims at once, or the next transfer would begin with what this one left. */
    private void ended(@Nullable Need need) {
        if (need == null) {
            return;
        }
        if (need.slowsWrites()) {
            pace.ended(history.bytes());
        }
        trim();
    }
}
