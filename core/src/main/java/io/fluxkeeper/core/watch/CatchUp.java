package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One turn of a cursor: first the changes behind its position; then, if it shows the state and no change is left, znodes
 * as they are now. Whatever was shown is therefore up to date whenever a further znode is read, and nothing has to be
 * pinned or kept for it: a position and a path are all it needs.
 */
final class CatchUp {
    /** Bytes of data in the items of a turn, roughly; the last item goes beyond. */
    private static final int TURN_BYTES_MAX = 256 << 10;

    /** Rough bytes of an item without its data. */
    private static final int ITEM_BYTES = 160;

    /** How a turn ended. */
    enum End {
        /** It has had its share. */
        PAUSED,
        /** There is something for it, and it has to ask for it. */
        AWAITS_DEMAND,
        /** It is up to date. */
        CAUGHT_UP,
        /** What comes next is in the store alone. */
        AT_OLD_BLOCK,
        /** What it would show now is older than what its client has seen. */
        AHEAD_OF_STATE,
        /** What its client has seen did not happen here. */
        OF_ANOTHER_HISTORY
    }

    private final ChangeLog log;
    private final ZnodeTree tree;
    private final ChangePages pages;
    private final Subscription subscription;
    private final Zxid applied;
    private final List<WatchItem> items = new ArrayList<>();
    private final List<ZnodePath> onTrial = new ArrayList<>(0);
    private final int visitsMax;
    private int visits;
    private int bytes;

    /** The first znode with data that no item can carry; nothing behind it is among the items. */
    private @Nullable ZnodePath tooLong;

    /** @param visitsMax changes and znodes to look at */
    CatchUp(ChangeLog log, ZnodeTree tree, ChangePages pages, Subscription subscription, Zxid applied, int visitsMax) {
        this.log = log;
        this.tree = tree;
        this.pages = pages;
        this.subscription = subscription;
        this.applied = applied;
        this.visitsMax = visitsMax;
    }

    /** What to send: no more than it has asked for. */
    List<WatchItem> items() {
        return items;
    }

    /** The paths of those items that access control lists would hide, were they enforced. */
    List<ZnodePath> onTrial() {
        return onTrial;
    }

    /** Null unless the stream has to end behind these items. */
    @Nullable ZnodePath tooLong() {
        return tooLong;
    }

    int visits() {
        return visits;
    }

    /** Goes on until there is something that was not asked for, or nothing, or its share is used up. */
    End run() {
        if (!subscription.proven) {
            End doubt = prove();
            if (doubt != null) {
                return doubt;
            }
            subscription.proven = true;
        }
        if (!subscription.resetDue && !log.reachesBackTo(subscription.position)) {
            subscription.resetDue = true;
        }
        if (!hasRoom() && (subscription.resetDue || !subscription.started)) {
            return End.AWAITS_DEMAND;
        }
        if (subscription.resetDue && !reset()) {
            return End.AHEAD_OF_STATE;
        }
        if (!subscription.started) {
            subscription.started = true;
            items.add(new WatchItem.Started(subscription.position.zxid(), subscription.position.history()));
        }
        while (hasShareLeft()) {
            ChangeBlock block = log.blockBehind(subscription.position);
            if (block != null && block.isOfNoConcernTo(subscription.interest)) {
                visits++;
                subscription.position = ChangePosition.after(block.last());
            } else if (block != null) {
                byte[] content = pages.bytesFor(subscription, block);
                if (content == null) {
                    return End.AT_OLD_BLOCK;
                }
                block.isRead(content);
                if (!read(new BlockReader(content, block.length()), block.historyBefore())) {
                    return End.AWAITS_DEMAND;
                }
            } else if (!subscription.showing) {
                return End.CAUGHT_UP;
            } else if (isAheadOfState()) {
                return End.AHEAD_OF_STATE;
            } else if (!hasRoom()) {
                return End.AWAITS_DEMAND;
            } else {
                show();
            }
        }
        return End.PAUSED;
    }

    /** Whether what the client has seen happened here too. @return null if so */
    private @Nullable End prove() {
        if (isAheadOfState()) {
            return End.AHEAD_OF_STATE;
        }
        ChangePosition from = subscription.position;
        Integer claimed = from.history();
        if (claimed != null && log.reachesBackTo(from)) {
            int happened = log.historyBefore();
            ChangeBlock block = log.blockUpTo(from);
            if (block != null) {
                byte[] content = pages.bytesFor(subscription, block);
                if (content == null) {
                    return End.AT_OLD_BLOCK;
                }
                happened = new BlockReader(content, block.length()).historyUpTo(from, block.historyBefore());
            }
            if (happened == History.UNKNOWN) {
                subscription.resetDue = true; // the log does not reach back far enough to tell
            } else if (happened != claimed) {
                return End.OF_ANOTHER_HISTORY;
            }
        }
        if (!subscription.goesOn && subscription.notBefore.isAfter(from.zxid())) {
            subscription.position = ChangePosition.after(subscription.notBefore);
        }
        return null;
    }

    private boolean hasRoom() {
        return items.size() < subscription.demand;
    }

    private boolean hasShareLeft() {
        return visits < visitsMax && bytes < TURN_BYTES_MAX;
    }

    private boolean isAheadOfState() {
        return subscription.stateNeeded().isAfter(applied);
    }

    /** Begins with the state. @return false when it is older than what the client has seen */
    private boolean reset() {
        if (isAheadOfState()) {
            return false;
        }
        subscription.resetDue = false;
        subscription.started = true;
        subscription.showing = true;
        subscription.shown(null);
        subscription.position = ChangePosition.after(applied, log.history());
        items.add(new WatchItem.Reset(applied));
        return true;
    }

    /** @return false when it has come to a change that was not asked for */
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
            if (!hasShareLeft()) {
                return true;
            }
            if (!readTransaction(block, block.zxid() == fromZxid ? from.ordinal() : 0, before, history)) {
                return false;
            }
        }
        return true;
    }

    /** Each change it wants waits for the next one, to know whether it is the last. */
    private boolean readTransaction(BlockReader block, int fromOrdinal, int before, int history) {
        int waitingAt = -1;
        int waitingOrdinal = -1;
        EventType waitingAs = null;
        while (block.nextChange()) {
            visits++;
            EventType seenAs = block.ordinal() < fromOrdinal ? null : subscription.wanted(block);
            if (seenAs == null) {
                continue;
            }
            if (waitingAs != null) {
                add(block, waitingAt, waitingAs, waitingOrdinal, false, history);
            }
            if (!hasRoom()) {
                subscription.position = new ChangePosition(
                        new Zxid(block.zxid()), block.ordinal(), History.told(block.ordinal() == 0 ? before : history));
                return false;
            }
            if (subscription.trial.isLimited() && block.seenBy(subscription.trial) == null) {
                onTrial.add(new ZnodePath(
                        new String(block.bytes(), block.pathAt(), block.pathLength(), StandardCharsets.UTF_8)));
            }
            waitingAt = block.changeAt();
            waitingOrdinal = block.ordinal();
            waitingAs = seenAs;
        }
        if (waitingAs != null) {
            add(block, waitingAt, waitingAs, waitingOrdinal, true, history);
        }
        subscription.position = ChangePosition.after(new Zxid(block.zxid()), History.told(history));
        return true;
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

    /** One znode, or the end of the state. */
    private void show() {
        visits++;
        subscription.position = ChangePosition.after(applied, log.history());
        String top = subscription.interest.path().value();
        String next = tree.next(top, subscription.shown, subscription.interest.lowestLevel());
        if (next != null && next.equals(top) && !subscription.interest.includesTop()) {
            subscription.shown(top);
            return;
        }
        Znode znode = next == null ? null : tree.get(next);
        if (next == null || znode == null) {
            subscription.showing = false;
            subscription.shown(null);
            items.add(new WatchItem.Exact(applied, log.history()));
            return;
        }
        subscription.shown(next);
        if (!subscription.sight.shows(znode.acl())) {
            return;
        }
        byte[] data = subscription.withData ? tree.values().of(znode) : null;
        ZnodePath path = new ZnodePath(next);
        if (!subscription.trial.shows(znode.acl())) {
            onTrial.add(path);
        }
        add(
                new WatchItem.Present(applied, path, subscription.withStat ? znode.stat() : null, data, log.history()),
                path,
                data);
    }

    private void add(WatchItem item, ZnodePath path, byte @Nullable [] data) {
        int length = data == null ? 0 : data.length;
        bytes += ITEM_BYTES + length;
        tooLong = tooLong == null && length > ApiCodec.DATA_BYTES_MAX ? path : tooLong;
        if (tooLong == null) {
            items.add(item);
        }
    }
}
