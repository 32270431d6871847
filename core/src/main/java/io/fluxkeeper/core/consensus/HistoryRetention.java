package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import java.util.TreeMap;

/**
 * How far a history must reach back: to what the state store has, to what state transfers under way begin from, and to
 * where the followers are that took such a state and have not caught up yet.
 */
public final class HistoryRetention {
    private final History history;
    private final int entriesKept;
    private final long bytesKept;
    /** For each state transfer given: the position after which history is kept for it. */
    private final TreeMap<Long, Zxid> pins = new TreeMap<>();

    /** For each follower that took a state: what it was sent last. It may lack more than is kept by itself. */
    private final TreeMap<PeerId, Zxid> catchingUp = new TreeMap<>();

    private final TransferPace pace;

    private Zxid stateCommitted;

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
        long bytes = bytesPinned();
        pace.tick(now, bytes);
        if (catchingUp.values().removeIf(sent -> pace.isOutrun(history.bytesKeptAfter(sent)))) {
            ended(bytes);
        }
    }

    /** Whether a leader may take more at once than it must, in view of the state transfers under way. */
    public boolean hasTransferRoom() {
        return pace.hasRoom(bytesPinned());
    }

    /** Whether writes have outrun the state transfers: they are to be given up. */
    public boolean isOutrun() {
        return pace.isOutrun(bytesPinned());
    }

    private long bytesPinned() {
        return pins.isEmpty() && catchingUp.isEmpty() ? 0 : history.bytes();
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

    private void trim() {
        Zxid end = stateCommitted;
        for (Zxid pinned : pins.values()) {
            end = Zxid.min(end, pinned);
        }
        for (Zxid sent : catchingUp.values()) {
            end = Zxid.min(end, sent);
        }
        history.trim(end, entriesKept, bytesKept);
    }

    /** The state is another one, and durable. */
    public void stateInstalled(Zxid zxid) {
        stateCommitted = zxid;
    }

    // ---- for other peers

    /** Keeps the history after {@code position} until {@link #taken} or {@link #unpin}. */
    public void pin(long transfer, Zxid position) {
        pins.put(transfer, position);
    }

    /** A follower has that state, and what it was sent after it. What it lacks is kept until it has caught up, or is outrun. */
    public void taken(long transfer, PeerId by, Zxid sent) {
        if (pins.remove(transfer) != null) {
            catchingUp.put(by, sent);
        }
    }

    /** What a follower was sent last. It has caught up once it lacks no more than is kept for a while without this. */
    public void sent(PeerId to, Zxid position) {
        if (catchingUp.replace(to, position) != null
                && history.bytesKeptAfter(position) <= bytesKept / 2
                && history.countAfter(position) <= entriesKept / 2) {
            forget(to);
        }
    }

    /** That follower needs nothing any more, is gone, or begins anew. */
    public void forget(PeerId follower) {
        long bytes = bytesPinned();
        if (catchingUp.remove(follower) != null) {
            ended(bytes);
        }
    }

    /** That transfer is over before its end. */
    public void unpin(long transfer) {
        long bytes = bytesPinned();
        if (pins.remove(transfer) != null) {
            ended(bytes);
        }
    }

    /** Trims at once, or the next transfer would begin with what this one left. */
    private void ended(long bytesBefore) {
        pace.ended(bytesBefore);
        trim();
    }
}
