package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.tree.Ancestry;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One turn (a bounded amount of work) of a <em>cursor</em>: a subscription that is behind and reads the change log at
 * its own pace. The turn first sends the changes after the cursor's position.
 *
 * <p>A cursor may also be sending the current state, znode by znode. Before it reads each znode, it sends all pending
 * changes from the log, which brings the znodes sent earlier up to date. The cursor therefore
 * needs no snapshot of the tree, only its log position and the path of the last znode sent.
 */
final class CatchUp {
    /** The approximate size limit for the items of one turn. The last transaction may exceed it. */
    private static final int TURN_BYTES_MAX = 256 << 10;

    /** The approximate size of an item without its path and data. */
    private static final int ITEM_BYTES = 160;

    /** The reason why a cursor's turn (one call to {@link CatchUp#run}) ended. */
    enum End {
        /** The cursor has reached the work limit for one turn and can continue in its next turn. */
        PAUSED,
        /** An item is ready, but the subscriber has no demand left. */
        AWAITS_DEMAND,
        /** An item is ready, but the {@link SendBudget} has no room. */
        AWAITS_BUDGET,
        /** The cursor is up to date. */
        CAUGHT_UP,
        /** The next block has to be loaded from the store. */
        AWAITS_BLOCK,
        /** This peer's state is older than what the client has already seen. */
        AHEAD_OF_STATE,
        /** The client's position belongs to a different history. */
        HISTORY_MISMATCH
    }

    private final ChangeLog log;
    private final ZnodeTree tree;
    private final ChangePages pages;
    private final SendBudget budget;
    private final Subscription subscription;
    private final Zxid applied;
    private final List<WatchItem> items = new ArrayList<>();
    private final List<ZnodePath> dryRunDenials = new ArrayList<>(0);
    private final int visitsMax;
    private int visits;
    private int bytes;

    /** The reason for the last failure of {@link #reserve}: either no demand or no send budget. */
    private End shortage = End.AWAITS_DEMAND;

    /** {@link Subscription#scanned} in UTF-8. Computed lazily. */
    private byte @Nullable [] scannedBytes;

    /**
     * The path of the first znode whose data is too large for a watch item; null if there is none. Once this is set,
     * the turn adds no more items.
     */
    private @Nullable ZnodePath tooLong;

    /** @param visitsMax the maximum number of changes and znodes to examine */
    CatchUp(
            ChangeLog log,
            ZnodeTree tree,
            ChangePages pages,
            SendBudget budget,
            Subscription subscription,
            Zxid applied,
            int visitsMax) {
        this.log = log;
        this.tree = tree;
        this.pages = pages;
        this.budget = budget;
        this.subscription = subscription;
        this.applied = applied;
        this.visitsMax = visitsMax;
    }

    /** The items to send. Their number never exceeds the subscriber's demand. */
    List<WatchItem> items() {
        return items;
    }

    /** The znodes whose ACLs would hide some of the items if ACLs were enforced. */
    List<ZnodePath> dryRunDenials() {
        return dryRunDenials;
    }

    /**
     * Returns the path of a znode whose data is too large for a watch item, or null if the turn met none. If there is
     * one, the caller sends {@link #items} and then ends the stream with an error.
     */
    @Nullable ZnodePath tooLong() {
        return tooLong;
    }

    int visits() {
        return visits;
    }

    /** Produces items until the cursor is up to date, has to wait, or reaches the work limit for one turn. */
    End run() {
        if (!subscription.historyVerified) {
            End failure = verifyHistory();
            if (failure != null) {
                return failure;
            }
            subscription.historyVerified = true;
        }
        if (!subscription.resetDue && !log.reachesBackTo(subscription.position)) {
            subscription.resetDue = true;
        }
        if ((subscription.resetDue || !subscription.started) && !reserve(ItemSize.BASE_BYTES)) {
            return shortage;
        }
        if (subscription.resetDue && !reset()) {
            return End.AHEAD_OF_STATE;
        }
        if (!subscription.started) {
            subscription.started = true;
            items.add(new WatchItem.Started(subscription.position.zxid(), subscription.position.history()));
        }
        while (hasWorkBudget()) {
            ChangeBlock block = log.blockAfter(subscription.position);
            if (block != null && block.canBeSkippedFor(subscription.interest)) {
                visits++;
                subscription.position = ChangePosition.after(block.last());
            } else if (block != null) {
                byte[] content = pages.bytesFor(subscription, block);
                if (content == null) {
                    return End.AWAITS_BLOCK;
                }
                block.beforeRead(content);
                if (!read(new BlockReader(content, block.length()), block.historyBefore())) {
                    return subscription.resetDue ? End.PAUSED : shortage;
                }
            } else if (!subscription.sendingState) {
                return End.CAUGHT_UP;
            } else if (isAheadOfState()) {
                return End.AHEAD_OF_STATE;
            } else if (!hasDemand()) {
                return End.AWAITS_DEMAND;
            } else if (!sendNextZnode()) {
                return shortage;
            }
        }
        return End.PAUSED;
    }

    /**
     * Verifies that the client's position belongs to this ensemble's history.
     *
     * @return null if the cursor may proceed, otherwise the reason to end the turn
     */
    private @Nullable End verifyHistory() {
        if (isAheadOfState()) {
            return End.AHEAD_OF_STATE;
        }
        ChangePosition from = subscription.position;
        Integer claimed = from.history();
        if (claimed != null && log.reachesBackTo(from)) {
            int actual = log.historyBefore();
            ChangeBlock block = log.blockUpTo(from);
            if (block != null) {
                byte[] content = pages.bytesFor(subscription, block);
                if (content == null) {
                    return End.AWAITS_BLOCK;
                }
                actual = new BlockReader(content, block.length()).historyUpTo(from, block.historyBefore());
            }
            if (actual == HistoryHash.UNKNOWN) {
                subscription.resetDue = true; // the change log does not reach back far enough to verify the position
            } else if (actual != claimed) {
                return End.HISTORY_MISMATCH;
            }
        }
        if (!subscription.resumed && subscription.notBefore.isAfter(from.zxid())) {
            subscription.position = ChangePosition.after(subscription.notBefore);
        }
        return null;
    }

    private boolean hasDemand() {
        return items.size() < subscription.demand;
    }

    /** Reserves room for one more item. Returns false if there is no demand or no budget for it. */
    private boolean reserve(long itemBytes) {
        shortage = hasDemand() ? End.AWAITS_BUDGET : End.AWAITS_DEMAND;
        return hasDemand() && budget.tryReserve(subscription, itemBytes);
    }

    private boolean hasWorkBudget() {
        return visits < visitsMax && bytes < TURN_BYTES_MAX;
    }

    private boolean isAheadOfState() {
        return subscription.requiredZxid().isAfter(applied);
    }

    /**
     * Starts sending the current state.
     *
     * @return false if this peer's state is older than what the client has seen
     */
    private boolean reset() {
        if (isAheadOfState()) {
            return false;
        }
        subscription.resetDue = false;
        subscription.started = true;
        subscription.sendingState = true;
        setLastSentPath(null);
        subscription.position = ChangePosition.after(applied, log.history());
        items.add(new WatchItem.Reset(applied));
        return true;
    }

    /**
     * Sends the block's matching changes after the cursor's position.
     *
     * @return true if the block is finished or the work budget is spent; false if the next change cannot be sent,
     *     because it requires a reset or because demand or send budget ran out
     */
    private boolean read(BlockReader block, int historyBefore) {
        int history = historyBefore;
        ChangePosition from = subscription.position;
        long fromZxid = from.zxid().value();
        while (block.nextTransaction()) {
            int before = history;
            history = block.history(before);
            if (block.zxid() < fromZxid || block.zxid() == fromZxid && from.ordinal() >= block.count()) {
                continue;
            }
            if (!hasWorkBudget()) {
                return true;
            }
            if (!readTransaction(block, block.zxid() == fromZxid ? from.ordinal() : 0, before, history)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Sends the matching changes of one transaction. The last item must be flagged as last, so each matching change is
     * held back until the loop finds another match or reaches the end of the transaction.
     */
    private boolean readTransaction(BlockReader block, int fromOrdinal, int before, int history) {
        int waitingAt = -1;
        int waitingOrdinal = -1;
        EventType waitingAs = null;
        while (block.nextChange()) {
            visits++;
            Visibility visibility = block.ordinal() < fromOrdinal ? Visibility.HIDDEN : visibilityOf(block);
            if (visibility == Visibility.HIDDEN) {
                continue;
            }
            if (visibility != Visibility.RESET && isAmongSkippedZnodes(block)) {
                // A client resumes behind the last znode sent, so it would miss later changes of this one.
                if (tree.get(block.withoutData().path().value()) != null) {
                    setScannedPath(subscription.shown);
                }
                continue;
            }
            if (waitingAs != null) {
                add(block, waitingAt, waitingAs, waitingOrdinal, false, history);
            }
            subscription.resetDue = visibility == Visibility.RESET;
            if (subscription.resetDue
                    || !reserve(ItemSize.of(block.pathLength(), subscription.withData ? block.dataLength() : 0))) {
                subscription.position = new ChangePosition(
                        new Zxid(block.zxid()),
                        block.ordinal(),
                        HistoryHash.toWire(block.ordinal() == 0 ? before : history));
                return false;
            }
            if (subscription.dryRunFilter.isLimited()) {
                dryRun(block.withoutData());
            }
            waitingAt = block.changeAt();
            waitingOrdinal = block.ordinal();
            waitingAs = visibility.event();
        }
        if (waitingAs != null) {
            add(block, waitingAt, waitingAs, waitingOrdinal, true, history);
        }
        subscription.position = ChangePosition.after(new Zxid(block.zxid()), HistoryHash.toWire(history));
        return true;
    }

    private Visibility visibilityOf(BlockReader block) {
        if (!isInScope(block)) {
            return Visibility.HIDDEN;
        }
        if (!subscription.aclFilter.isLimited()) {
            return subscription.filtered(Visibility.of(block.type().event()));
        }
        Change change = block.withoutData();
        PathAcls acls = PathAcls.since(change, tree, log.acls());
        Visibility visibility =
                subscription.filtered(Visibility.of(change, acls, subscription.aclFilter, subscription.interest));
        // A live watch shows an open znode below a closed one, so only a revocation ends the replay.
        return visibility != Visibility.HIDDEN
                        && subscription.withData
                        && log.acls().isHiddenFromAbove(change, false, tree, subscription.aclFilter)
                ? Visibility.RESET
                : visibility;
    }

    /**
     * Whether the changed znode is within the watch's scope. While the cursor is sending the current state, only the
     * znodes that it has already passed count as in scope.
     */
    private boolean isInScope(BlockReader change) {
        int at = change.pathAt();
        int length = change.pathLength();
        WatchFilter interest = subscription.interest;
        if (!interest.covers(change.bytes(), at, length)
                && !(change.type() == ChangeType.ACL_CHANGED && interest.isTop(change.bytes(), at, length))) {
            return false;
        }
        String scanned = subscription.scanned;
        if (!subscription.sendingState || scanned == null) {
            return !subscription.sendingState;
        }
        if (scannedBytes == null) {
            scannedBytes = scanned.getBytes(StandardCharsets.UTF_8);
        }
        return WatchFilter.compare(change.bytes(), at, length, scannedBytes) <= 0;
    }

    /** Whether a change in scope lies behind the last znode sent. Such a znode must be sent as part of the state. */
    private boolean isAmongSkippedZnodes(BlockReader change) {
        String shown = subscription.shown;
        if (Objects.equals(shown, subscription.scanned)) {
            return false;
        }
        return shown == null
                || WatchFilter.compare(
                                change.bytes(),
                                change.pathAt(),
                                change.pathLength(),
                                shown.getBytes(StandardCharsets.UTF_8))
                        > 0;
    }

    private void dryRun(Change change) {
        ZnodePath denied = subscription.deniedInDryRun(change, PathAcls.since(change, tree, log.acls()));
        if (denied != null) {
            dryRunDenials.add(denied);
        }
    }

    private void add(BlockReader block, int at, EventType seenAs, int ordinal, boolean last, int history) {
        WatchItem.Changed item = block.item(
                at,
                seenAs,
                ordinal,
                last,
                subscription.withStat,
                subscription.withData ? tree.values() : null,
                history);
        add(item, item.path(), item.data());
    }

    /**
     * Sends the next znode of the state, or the end marker.
     *
     * @return false if the subscriber has no demand left or the send budget is exhausted
     */
    private boolean sendNextZnode() {
        visits++;
        subscription.position = ChangePosition.after(applied, log.history());
        String top = subscription.interest.path().value();
        String next = nextZnodeToSend(top);
        Znode znode = next == null ? null : tree.get(next);
        if (next == null || znode == null) {
            if (!reserve(ItemSize.BASE_BYTES)) {
                return false;
            }
            subscription.sendingState = false;
            setLastSentPath(null);
            items.add(new WatchItem.Exact(applied, log.history()));
            return true;
        }
        if (next.equals(top) && !subscription.interest.includesWatchedZnode()
                || !subscription.aclFilter.allows(znode.acl())) {
            setScannedPath(next);
            return true;
        }
        if (!reserve(ItemSize.of(next.length(), subscription.withData ? znode.dataLength() : 0))) {
            return false;
        }
        setLastSentPath(next);
        byte[] data = subscription.withData ? tree.values().of(znode) : null;
        ZnodePath path = new ZnodePath(next);
        if (!subscription.dryRunFilter.allows(znode.acl())) {
            dryRunDenials.add(path);
        }
        add(
                new WatchItem.Present(applied, path, subscription.withStat ? znode.stat() : null, data, log.history()),
                path,
                data);
        return true;
    }

    /**
     * Returns the path of the next znode to send, skipping the subtree of any znode that the client may not read. Every
     * call checks the ACLs of all ancestors of the last znode sent. A resuming client supplies that path itself, and
     * could otherwise name a path inside a subtree that it may not read.
     */
    private @Nullable String nextZnodeToSend(String top) {
        String last = subscription.scanned;
        if (last == null) {
            return tree.next(top, null, 0);
        }
        int denied = subscription.aclFilter.isLimited()
                ? PathAcls.current(tree, last).firstDenied(top.length(), subscription.aclFilter::allows)
                : PathAcls.NONE;
        if (denied != PathAcls.NONE) {
            return tree.next(top, last.substring(0, denied), 0);
        }
        String after = Ancestry.firstMissing(tree, last);
        return after.length() < top.length() ? null : tree.next(top, after, subscription.interest.lowestLevel());
    }

    private void setLastSentPath(@Nullable String path) {
        subscription.shown = path;
        setScannedPath(path);
    }

    private void setScannedPath(@Nullable String path) {
        subscription.scanned = path;
        scannedBytes = null;
    }

    private void add(WatchItem item, ZnodePath path, byte @Nullable [] data) {
        int length = data == null ? 0 : data.length;
        bytes += ITEM_BYTES + path.value().length() + length;
        tooLong = tooLong == null && length > ApiCodec.DATA_BYTES_MAX ? path : tooLong;
        if (tooLong == null) {
            items.add(item);
        }
    }
}
