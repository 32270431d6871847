package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how far the in-memory log can be trimmed. The log must keep all entries after the last checkpoint. During a
 * snapshot transfer, it must also keep the entries after that snapshot until they have been sent to the receiving
 * follower.
 */
public final class LogRetention {
    /** The bytes of log retained for reconnecting followers while disk space is low. */
    private static final long DISK_LOW_BYTES_KEPT = 256 << 10;

    private final InMemoryLog history;
    private final int entriesKept;
    private final long bytesKept;
    /** The part of the log that each running snapshot transfer needs, by transfer id. */
    private final TreeMap<Long, RetentionPin> pins = new TreeMap<>();

    /**
     * The part of the log that each follower still needs while it catches up after a snapshot. These entries are kept
     * even beyond the normal retention limits.
     */
    private final TreeMap<PeerId, RetentionPin> catchingUp = new TreeMap<>();

    private final SnapshotThrottle throttle;

    private Zxid checkpointed;
    private boolean diskLow;

    /** The zxid of the newest log entry whose payload cannot be read from the journal. */
    private Zxid lostEntry = Zxid.ZERO;

    /**
     * A request to keep part of the log for another peer.
     *
     * @param after the log is retained after this position
     * @param slowsWrites whether writes may be throttled for that peer; false for an observer
     */
    private record RetentionPin(Zxid after, boolean slowsWrites) {}

    /**
     * Creates the retention policy for a log.
     *
     * @param checkpointed the zxid of the last checkpoint
     * @param entriesKept the number of entries to keep for lagging followers, as long as their size does not exceed
     *     {@code bytesKept}
     * @param bytesPinnedMax the maximum size of the log while it is retained for other peers
     */
    public LogRetention(InMemoryLog history, Zxid checkpointed, int entriesKept, long bytesKept, long bytesPinnedMax) {
        this.history = history;
        this.checkpointed = checkpointed;
        this.entriesKept = entriesKept;
        this.bytesKept = bytesKept;
        this.throttle = new SnapshotThrottle(bytesPinnedMax);
    }

    public InMemoryLog history() {
        return history;
    }

    /**
     * Stops retaining the log for followers that lag too far, and sets how much the log may grow before the next tick.
     */
    public void tick(long now) {
        throttle.tick(now, bytesAwaited());
        for (PeerId follower : List.copyOf(catchingUp.keySet())) {
            RetentionPin need = catchingUp.get(follower);
            if (need != null && throttle.isOutrun(history.bytesKeptAfter(need.after()))) {
                forget(follower);
            }
        }
    }

    /** Whether the running snapshot transfers allow more client writes in this tick. */
    public boolean transfersAllowWrites() {
        return throttle.allowsWrites(bytesAwaited());
    }

    /**
     * Whether the running snapshot transfers must be aborted, because the log retained for them has exceeded its size
     * limit.
     */
    public boolean isOutrun() {
        return throttle.isOutrun(bytesPinned());
    }

    private long bytesPinned() {
        return pins.isEmpty() && catchingUp.isEmpty() ? 0 : history.bytes();
    }

    private long bytesAwaited() {
        long bytes = bytesPinned();
        return bytes > 0 && allPins().anyMatch(RetentionPin::slowsWrites) ? bytes : 0;
    }

    private Stream<RetentionPin> allPins() {
        return Stream.concat(pins.values().stream(), catchingUp.values().stream());
    }

    /**
     * Packs delivered entries into byte arrays right away. As separate objects, they would survive a few
     * young-generation collections and then die, which is the most expensive case for the garbage collector.
     */
    public void delivered(Zxid delivered) {
        history.pack(delivered, entriesKept, bytesKept);
    }

    /** Records a checkpoint at {@code zxid}, and trims the log up to it unless other peers still need the entries. */
    public void checkpointed(Zxid zxid, Zxid delivered) {
        checkpointed = Zxid.max(checkpointed, Zxid.min(zxid, delivered));
        trim();
    }

    /**
     * Retains less of the log while disk space is low. A blob (a large payload) cannot be deleted from disk while a
     * retained entry refers to it, even if the tree no longer needs the blob.
     */
    public void diskLow(boolean low) {
        diskLow = low;
    }

    /** Drops the entries up to this zxid that are kept only in case a follower returns. */
    public void release(Zxid upTo) {
        history.trim(Zxid.min(upTo, unneeded()), 0, 0);
    }

    private Zxid unneeded() {
        return allPins().map(RetentionPin::after).reduce(checkpointed, Zxid::min);
    }

    private void trim() {
        Zxid unneeded = unneeded();
        long kept = diskLow ? Math.min(bytesKept, DISK_LOW_BYTES_KEPT) : bytesKept;
        boolean keeps = !lostEntry.isAfter(history.base());
        history.trim(unneeded, keeps ? entriesKept : 0, keeps ? kept : 0);
    }

    /**
     * Records that this entry's payload is unreadable. Once a checkpoint covers the entry, trimming drops the entry
     * instead of keeping it for lagging followers.
     */
    public void entryLost(Zxid zxid) {
        lostEntry = Zxid.max(lostEntry, zxid);
        trim();
    }

    /** Records that a snapshot at {@code zxid} was installed durably. */
    public void snapshotInstalled(Zxid zxid) {
        checkpointed = zxid;
    }

    // ---- retention for other peers

    /**
     * Retains the log after {@code position} until {@link #snapshotReceived} or {@link #unpin}.
     *
     * @param slowsWrites whether writes may be throttled for this transfer; see {@link SnapshotThrottle}
     */
    public void pin(long transfer, Zxid position, boolean slowsWrites) {
        pins.put(transfer, new RetentionPin(position, slowsWrites));
    }

    /**
     * Records that a follower has installed the snapshot and was sent the entries up to {@code sent}. Later entries are
     * retained until the follower catches up or its lag exceeds the size limit.
     */
    public void snapshotReceived(long transfer, PeerId by, Zxid sent) {
        RetentionPin pinned = pins.remove(transfer);
        if (pinned != null) {
            catchingUp.put(by, new RetentionPin(sent, pinned.slowsWrites()));
        }
    }

    /**
     * Records the last position sent to a follower. The follower counts as caught up once its lag is at most half of
     * the normal retention limits.
     */
    public void sent(PeerId to, Zxid position) {
        RetentionPin need = catchingUp.get(to);
        if (need == null) {
            return;
        }
        catchingUp.put(to, new RetentionPin(position, need.slowsWrites()));
        if (history.bytesKeptAfter(position) <= bytesKept / 2 && history.countAfter(position) <= entriesKept / 2) {
            forget(to);
        }
    }

    /** Stops retaining the log for a follower that has caught up, left or rejoined. */
    public void forget(PeerId follower) {
        ended(catchingUp.remove(follower));
    }

    /** Stops retaining the log for an aborted snapshot transfer. */
    public void unpin(long transfer) {
        ended(pins.remove(transfer));
    }

    /**
     * Trims the log as soon as a snapshot transfer or follower no longer needs its retained entries. Otherwise those
     * entries would count against the size limit of the next transfer.
     */
    private void ended(@Nullable RetentionPin need) {
        if (need == null) {
            return;
        }
        if (need.slowsWrites()) {
            throttle.ended(history.bytes());
        }
        trim();
    }
}
