package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All watches and observations on this peer. A subscription that has demand and is up to date is <em>live</em>: it is
 * indexed by path and receives changes immediately. Any other subscription is a <em>cursor</em> over the change log
 * ({@link CatchUp}), which uses constant memory and catches up in bounded steps when demand arrives. Nothing is ever
 * queued for a slow subscriber.
 *
 * <p>A stream delivers every matching change after {@code Started} or {@code Exact} exactly once and in zxid order, and
 * no earlier change. The changes of one transaction are delivered together. A stream can resume on any peer from the
 * position of its last item.
 */
public final class Watches {
    /**
     * An observation remembers the path of the last znode that it sent. This many bytes of that path are free; the rest
     * is charged to the watch memory budget.
     */
    private static final int SHOWN_BYTES_FREE = 256;

    private final Bounds bounds;
    private final SendBudget sendBudget;
    private final BookmarkSchedule bookmarks;
    private final WatchOutput output;
    private final SubscriptionIndex interest = new SubscriptionIndex();
    private final ChangePages pages;
    private final Map<Long, Subscription> byId = new HashMap<>();

    /** The connections that have subscriptions or unsent items, or are congested. */
    private final Map<Long, WatchConnection> connections = new HashMap<>();

    /** The cursors that are ready to read, in FIFO order. */
    private final LinkedHashSet<Subscription> catchingUp = new LinkedHashSet<>();

    /** The subscriptions whose clients have seen a zxid that this peer has not applied yet, keyed by that zxid. */
    private final TreeMap<Zxid, Set<Subscription>> aheadOfState = new TreeMap<>();

    /**
     * The subscriptions that are waiting for the response to the current commit point request. They were all in
     * {@link #aheadOfState} when the request was sent.
     */
    private List<Subscription> awaitingCommitPoint = List.of();

    /**
     * A timer wheel for the periodic checks. Each tick checks the subscriptions in bucket {@code tick % bookmarkTicks}.
     */
    private final List<Set<Subscription>> buckets = new ArrayList<>();

    private ChangeLog log;
    private ZnodeTree tree;
    private Zxid applied;
    private long visits;

    /** Whether ACLs are enforced. */
    private boolean aclsEnforced;

    /**
     * The limits and timeouts of watches.
     *
     * @param subscriptionsMax the maximum number of subscriptions on this peer; more fail with {@code LIMIT_REACHED}
     * @param bookmarkTicks the idle ticks after which a subscription gets a bookmark
     * @param stallTicks the ticks after which a subscriber that accepts no pending items fails with
     *     {@code SUBSCRIBER_STALLED}; 0 for never
     * @param memory the heap budget for all watches on this peer
     * @param unsentBytesMax the budget for emitted but unsent items of all connections; streams wait when it is used up
     * @param unsentStallTicks the ticks after which a connection that reads nothing is closed, if other streams are
     *     waiting
     */
    public record Bounds(
            int subscriptionsMax,
            int bookmarkTicks,
            int stallTicks,
            WatchBudget memory,
            long unsentBytesMax,
            int unsentStallTicks) {}

    /** @param applied the last transaction in the log and the tree */
    public Watches(Bounds bounds, ChangeLog log, ZnodeTree tree, Zxid applied, WatchOutput output) {
        this.bounds = bounds;
        this.sendBudget = new SendBudget(bounds.unsentBytesMax(), bounds.unsentStallTicks());
        this.bookmarks = new BookmarkSchedule(bounds.bookmarkTicks());
        this.log = log;
        this.tree = tree;
        this.applied = applied;
        this.output = output;
        this.pages = new ChangePages(output);
        for (int i = 0; i < bounds.bookmarkTicks(); i++) {
            buckets.add(new LinkedHashSet<>());
        }
    }

    /** The number of subscriptions on this peer. */
    public int size() {
        return byId.size();
    }

    /** The number of index lookups for changed paths so far. */
    long lookUps() {
        return interest.lookUps();
    }

    /** The number of times so far that a change was offered to a live subscription. */
    long visits() {
        return visits;
    }

    /**
     * Registers a stream. Nothing is sent until it has demand, but its start position is fixed now: either {@code from}
     * or the last applied transaction.
     *
     * @param identities the client's authenticated identities
     * @param flowControlled whether {@link #itemsSent} will be called for its items
     */
    public void subscribe(
            long connectionNumber,
            long id,
            ClientRequest.StreamRequest request,
            List<Identity> identities,
            boolean flowControlled) {
        // Operators are exempt from the limit. The peer itself uses an operator identity to watch the user accounts,
        // and clients must not be able to block that watch by using up the limit.
        if (!FairShare.admits(bounds.subscriptionsMax(), byId.size(), sizeOf(connectionNumber), 1)
                && !AccessRules.isSuper(identities)) {
            output.end(
                    id,
                    Refused.of(
                            applied,
                            ErrorCode.LIMIT_REACHED,
                            "Too many watches: this peer has " + byId.size() + ", at or near its limit of "
                                    + bounds.subscriptionsMax() + " (replica.subscriptionsMax)."
                                    + " Cancel some watches, raise the limit, or try another peer"));
            return;
        }
        Zxid seen = request.atLeast() == null ? Zxid.ZERO : request.atLeast();
        ChangePosition from = request.from() == null ? ChangePosition.after(applied, log.history()) : request.from();
        boolean withStat = !(request instanceof ClientRequest.Watch watch) || watch.stat();
        WatchConnection connection = connection(connectionNumber);
        Subscription subscription = new Subscription(
                id,
                connection,
                WatchFilter.of(request),
                request.data(),
                withStat,
                seen,
                from,
                request.from() != null,
                request instanceof ClientRequest.Observe || request.shown() != null,
                identities,
                AclFilter.of(identities, request.path(), aclsEnforced, tree));
        subscription.dryRunFilter = dryRunFilterOf(subscription);
        subscription.flowControlled = flowControlled;
        if (request instanceof ClientRequest.Observe observe) {
            subscription.resetDue = observe.from() == null;
        }
        if (request.shown() != null) {
            subscription.sendingState = true;
            subscription.shown = request.shown().value();
            subscription.scanned = subscription.shown;
        }
        byId.put(id, subscription);
        connection.subscriptions.add(subscription);
        bucketOf(subscription).add(subscription);
    }

    private WatchConnection connection(long number) {
        return connections.computeIfAbsent(number, created -> new WatchConnection(created, bounds.memory()));
    }

    /**
     * Turns ACL enforcement on or off. If this may change which znodes a client can see, that client's observe streams
     * are reset and send the current state again.
     */
    public void enforcesAcls(boolean enforced) {
        if (aclsEnforced == enforced) {
            return;
        }
        aclsEnforced = enforced;
        for (Subscription subscription : byId.values()) {
            AclFilter before = subscription.aclFilter;
            refreshAclFilters(subscription);
            if (subscription.aclFilter.differsFrom(before) && subscription.showsState) {
                if (subscription.live) {
                    becomeCursor(subscription, ChangePosition.after(applied, log.history()));
                    interest.remove(subscription);
                }
                subscription.resetDue = true;
                wake(subscription);
            }
        }
    }

    private void refreshAclFilters(Subscription subscription) {
        subscription.aclFilter =
                AclFilter.of(subscription.identities, subscription.interest.path(), aclsEnforced, tree);
        subscription.dryRunFilter = dryRunFilterOf(subscription);
    }

    private AclFilter dryRunFilterOf(Subscription subscription) {
        return aclsEnforced
                ? AclFilter.ALLOW_ALL
                : AclFilter.of(subscription.identities, subscription.interest.path(), true, tree);
    }

    /** Adds to the number of items that the subscriber has requested. */
    public void demand(long id, long items) {
        Subscription subscription = byId.get(id);
        if (subscription == null || items <= 0) {
            return; // the subscription ended before this request for more items arrived
        }
        long sum = subscription.demand + items;
        subscription.demand = sum < 0 ? Long.MAX_VALUE : sum;
        subscription.awaitsDemand = false;
        wake(subscription);
    }

    public void cancel(long id) {
        Subscription subscription = byId.get(id);
        if (subscription != null) {
            remove(subscription);
        }
    }

    /** Ends every stream with the error. */
    public void endAll(Refused why) {
        for (Subscription subscription : List.copyOf(byId.values())) {
            remove(subscription);
            output.end(subscription.id, why);
        }
    }

    public void connectionClosed(long connection) {
        WatchConnection closed = connections.remove(connection);
        if (closed != null) {
            List.copyOf(closed.subscriptions).forEach(this::remove);
            sendBudget.close(closed.unsent);
        }
    }

    /**
     * Records that items were written to the socket.
     *
     * @param bytes the total {@link ItemSize} of the items; 0 if only part of a large item was written
     */
    public void itemsSent(long connectionNumber, long bytes) {
        WatchConnection connection = connections.get(connectionNumber);
        if (connection != null) {
            sendBudget.sent(connection.unsent, bytes);
            forgetIfIdle(connection);
        }
    }

    /** Whether the send budget has room for an item of a stream that is not a watch. */
    public boolean hasRoomFor(long connectionNumber, long bytes) {
        WatchConnection connection = connection(connectionNumber);
        return !connection.congested && sendBudget.hasRoom(connection.unsent, bytes);
    }

    /** Charges the send budget for an item of a stream that is not a watch, until {@link #itemsSent}. */
    public void charge(long connectionNumber, long bytes) {
        sendBudget.add(connection(connectionNumber).unsent, bytes);
    }

    /** The number of watches and observations that the connection has. */
    public int sizeOf(long connection) {
        WatchConnection known = connections.get(connection);
        return known == null ? 0 : known.subscriptions.size();
    }

    /** Lists up to {@code limit} of the connection's watches and observations. */
    public List<WatchedPath> pathsOf(long connection, int limit) {
        WatchConnection known = connections.get(connection);
        return known == null
                ? List.of()
                : known.subscriptions.stream()
                        .limit(limit)
                        .map(each -> new WatchedPath(
                                each.interest.path().value(),
                                each.interest.scope().name()))
                        .toList();
    }

    /** The connections that have watch state on this peer. */
    public Set<Long> connections() {
        return Collections.unmodifiableSet(connections.keySet());
    }

    /**
     * Turns back-pressure on or off. While a connection is congested, all its subscriptions pause, including new ones.
     */
    public void congested(long connectionNumber, boolean congested) {
        WatchConnection connection = connection(connectionNumber);
        connection.congested = congested;
        if (!congested) {
            List<Subscription> parked = List.copyOf(connection.parked);
            connection.parked.clear();
            parked.forEach(this::wake);
            forgetIfIdle(connection);
        }
    }

    private void forgetIfIdle(WatchConnection connection) {
        if (connection.subscriptions.isEmpty() && !connection.congested && connection.unsent.isSettled()) {
            connections.remove(connection.number);
        }
    }

    /**
     * Delivers a transaction's changes to the subscriptions. Call this after the transaction is applied and added to
     * the change log, and before sending any reply that could reveal the transaction.
     */
    public void applied(Zxid zxid, List<Change> changes) {
        applied = zxid;
        if (!changes.isEmpty() && !byId.isEmpty()) {
            fanOut(changes);
        }
        while (!aheadOfState.isEmpty() && !aheadOfState.firstKey().isAfter(applied)) {
            aheadOfState.pollFirstEntry().getValue().forEach(subscription -> {
                subscription.awaitedState = null;
                wake(subscription);
            });
        }
    }

    /** Whether any cursor can make progress. */
    public boolean hasMoreToDo() {
        return (!catchingUp.isEmpty() || sendBudget.canResume()) && output.canLoadBlobs();
    }

    /** Runs cursors round-robin, examining about {@code visitsMax} changes and znodes in total. */
    public void catchUp(int visitsMax) {
        int budget = visitsMax;
        while (budget > 0 && hasMoreToDo()) {
            Subscription resumed = sendBudget.resumeNext();
            Subscription subscription = resumed == null ? catchingUp.iterator().next() : resumed;
            catchingUp.remove(subscription);
            budget -= runCursor(subscription, Math.min(budget, visitsMax / 4 + 1));
            sendBudget.endTurn();
        }
    }

    /**
     * Accepts the change log rows that were requested from the store, and wakes the cursors that were waiting for them.
     */
    public void changesRead(Map<String, byte[]> rows) {
        pages.onPageLoaded(rows, log).forEach(this::wakeReader);
    }

    /**
     * Resumes a subscription that was paused while its items waited for blobs. Called once those items have been sent.
     */
    public void blobsSent(long id) {
        Subscription subscription = byId.get(id);
        if (subscription != null) {
            subscription.awaitsBlobs = false;
            wake(subscription);
        }
    }

    /** Checks the subscriptions due at this tick: sends bookmarks to idle ones and ends stalled ones. */
    public void tick(long tick) {
        checkClientsAhead();
        for (SendBudget.Account account : sendBudget.tick(tick)) {
            output.closeConnection(
                    account.connection,
                    "The client is not reading its watch events. The unsent events use memory that other clients need");
        }
        bookmarks.tick(tick, connections.size(), log);
        List<Subscription> stalled = new ArrayList<>();
        for (Subscription subscription : buckets.get((int) (tick % bounds.bookmarkTicks()))) {
            if (subscription.live) {
                if (bookmarks.isDue(subscription, tick)) {
                    bookmark(subscription);
                }
            } else if (!subscription.mayRead() && ++subscription.timesFoundStalled > timesStalledMax()) {
                stalled.add(subscription);
            }
        }
        stalled.forEach(this::endStalled);
    }

    /**
     * If a client has seen a zxid that this peer has not applied, requests the ensemble's commit point. The commit
     * point shows whether this peer is lagging or the client has seen another history.
     */
    private void checkClientsAhead() {
        if (awaitingCommitPoint.isEmpty() && !aheadOfState.isEmpty()) {
            awaitingCommitPoint = new ArrayList<>();
            aheadOfState.values().forEach(awaitingCommitPoint::addAll);
            output.requestCommitPoint();
        }
    }

    /**
     * Handles the ensemble's commit point. If a client had already seen a higher zxid when this peer requested the
     * commit point, this ensemble never committed that zxid, so the client has seen another history.
     *
     * @param zxid an upper bound on everything committed at the time of the request; null if it is unavailable for now
     */
    public void committed(@Nullable Zxid zxid) {
        List<Subscription> awaiting = awaitingCommitPoint;
        awaitingCommitPoint = List.of();
        for (Subscription subscription : awaiting) {
            Zxid awaited = subscription.awaitedState;
            if (zxid == null || awaited == null || !awaited.isAfter(zxid)) {
                continue;
            }
            ChangePosition position = subscription.position;
            if (position.history() == null || position.zxid().isAfter(zxid)) {
                onHistoryMismatch(subscription);
            } else {
                // The client's minimum zxid (atLeast) is beyond the commit point, but its resume position is not. That
                // position may still belong to this history, so ignore atLeast and let the cursor verify the position.
                stopAwaitingState(subscription);
                subscription.notBefore = Zxid.ZERO;
                wake(subscription);
            }
        }
    }

    /** Restarts the stream from the current state if possible, or ends it with {@code OTHER_HISTORY}. */
    private void onHistoryMismatch(Subscription subscription) {
        stopAwaitingState(subscription);
        subscription.notBefore = Zxid.ZERO;
        if (subscription.showsState || subscription.sendingState) {
            subscription.resetDue = true;
            subscription.position = ChangePosition.after(applied, log.history());
        } else if (subscription.resumed) {
            remove(subscription);
            output.end(
                    subscription.id,
                    Refused.at(
                            applied,
                            ErrorCode.OTHER_HISTORY,
                            subscription.interest.path().value(),
                            "The client has seen a different history up to " + subscription.position.zxid()
                                    + ": this ensemble was recreated, restored from a backup or recovered with data"
                                    + " loss. Its latest zxid on this peer is "
                                    + applied + ". Read the current state and watch from there"));
            return;
        }
        wake(subscription);
    }

    private void stopAwaitingState(Subscription subscription) {
        Zxid awaited = subscription.awaitedState;
        subscription.awaitedState = null;
        Set<Subscription> waiting = awaited == null ? null : aheadOfState.get(awaited);
        if (awaited != null && waiting != null && waiting.remove(subscription) && waiting.isEmpty()) {
            aheadOfState.remove(awaited);
        }
    }

    private void bookmark(Subscription subscription) {
        if (subscription.mayBeSent()
                && applied.isAfter(subscription.lastSent)
                && sendBudget.tryReserve(subscription, ItemSize.BASE_BYTES)) {
            send(subscription, List.of(new WatchItem.Bookmark(applied, log.history())));
        }
    }

    private int timesStalledMax() {
        return bounds.stallTicks() == 0 ? Integer.MAX_VALUE : bounds.stallTicks() / bounds.bookmarkTicks();
    }

    private void endStalled(Subscription subscription) {
        remove(subscription);
        String last = subscription.sendingState ? subscription.shown : null;
        output.end(
                subscription.id,
                new Refused(
                        applied,
                        ErrorCode.SUBSCRIBER_STALLED,
                        last,
                        "The watch on " + subscription.interest.path() + " was cancelled: its subscriber did not"
                                + " request or read pending events within replica.subscriberStallTime",
                        null,
                        null,
                        null,
                        subscription.resetDue || subscription.sendingState && last == null
                                ? null
                                : subscription.position));
    }

    /**
     * Switches to a newer state. Each stream continues in the new change log. If that log does not reach back to a
     * stream's position, the stream is reset.
     */
    public void stateReplaced(ChangeLog newLog, ZnodeTree newTree, Zxid zxid) {
        for (Subscription subscription : byId.values()) {
            if (subscription.live) {
                becomeCursor(subscription, ChangePosition.after(applied));
                interest.remove(subscription);
            }
        }
        log = newLog;
        tree = newTree;
        applied = zxid;
        byId.values().forEach(this::refreshAclFilters);
        pages.logReplaced();
        aheadOfState.values().forEach(waiters -> waiters.forEach(subscription -> subscription.awaitedState = null));
        aheadOfState.clear();
        byId.values().forEach(this::wake);
    }

    private void fanOut(List<Change> changes) {
        FanOut fanOut = new FanOut();
        changes.forEach(fanOut::offer);
        if (!fanOut.concerned.isEmpty()) {
            SharedItems shared = new SharedItems(changes.size(), log.history());
            fanOut.concerned.forEach((subscription, wanted) -> sendLive(subscription, wanted, shared));
        }
    }

    /** Distributes the changes of one transaction to the live subscriptions. */
    private final class FanOut {
        private final Map<Subscription, List<Change>> concerned = new LinkedHashMap<>();
        private final List<Subscription> fallenBehind = new ArrayList<>(0);

        /** The ACLs along the current change's path. Computed lazily. */
        private @Nullable PathAcls acls;

        void offer(Change change) {
            acls = null;
            interest.forEachMatching(change, subscription -> offer(change, subscription));
            fallenBehind.forEach(interest::remove);
            fallenBehind.clear();
        }

        private void offer(Change change, Subscription subscription) {
            visits++;
            Visibility visibility = visibilityOf(change, subscription);
            if (visibility == Visibility.HIDDEN) {
                return;
            }
            boolean accepts =
                    subscription.demand > pendingFor(concerned, subscription) && !subscription.connection.congested;
            Change toSend = accepts && visibility != Visibility.RESET ? reserved(change, subscription) : null;
            if (toSend == null) {
                becomeCursor(subscription, new ChangePosition(change.zxid(), change.ordinal()));
                subscription.resetDue = visibility == Visibility.RESET;
                subscription.awaitsDemand = !accepts && !subscription.connection.congested;
                wakeReader(subscription);
                fallenBehind.add(subscription);
                return;
            }
            concerned.computeIfAbsent(subscription, s -> new ArrayList<>(2)).add(toSend);
            ZnodePath denied =
                    subscription.dryRunFilter.isLimited() ? subscription.deniedInDryRun(change, aclsOf(change)) : null;
            if (denied != null) {
                output.wouldHide(denied, subscription.identities);
            }
        }

        private Visibility visibilityOf(Change change, Subscription subscription) {
            if (!subscription.position.precedes(change.zxid(), change.ordinal())) {
                return Visibility.HIDDEN;
            }
            return subscription.filtered(
                    subscription.aclFilter.isLimited()
                            ? Visibility.of(change, aclsOf(change), subscription.aclFilter, subscription.interest)
                            : Visibility.of(change.type().event()));
        }

        private PathAcls aclsOf(Change change) {
            if (acls == null) {
                acls = PathAcls.since(change, tree, log.acls());
            }
            return acls;
        }

        /**
         * Reserves send budget for the change, and loads its data if the subscription wants data. Returns the change to
         * send, or null if it cannot be sent now.
         */
        private @Nullable Change reserved(Change change, Subscription subscription) {
            Stat stat = change.stat();
            long bytes = ItemSize.of(
                    change.path().value().length(), subscription.withData && stat != null ? stat.dataLength() : 0);
            if (!sendBudget.tryReserve(subscription, bytes)) {
                return null;
            }
            Change whole = subscription.withData ? withData(change) : change;
            if (whole == null) {
                sendBudget.cancel(subscription, bytes);
            }
            return whole;
        }
    }

    /**
     * Returns the change with its data, loading a blob if necessary: an ACL change can reveal a znode whose data is on
     * disk. Returns null if the data is too large for an item or cannot be loaded now; the subscription must then
     * become a cursor.
     */
    private @Nullable Change withData(Change change) {
        BlobRef name = change.blobRef();
        boolean onDisk = name != null && change.data() == null;
        Stat stat = change.stat();
        if (stat != null && stat.dataLength() > ApiCodec.DATA_BYTES_MAX || onDisk && !output.canLoadBlobs()) {
            return null;
        }
        if (name == null || !onDisk) {
            return change;
        }
        Change whole = change.with(change.last(), tree.values().of(name));
        output.holdOutputForBlobs();
        return whole;
    }

    private static int pendingFor(Map<Subscription, List<Change>> concerned, Subscription subscription) {
        List<Change> pending = concerned.get(subscription);
        return pending == null ? 0 : pending.size();
    }

    /**
     * Turns a live subscription into a cursor, which reads from the change log. The cursor starts at the later of
     * {@code at} and the subscription's current position. The caller must also remove the subscription from the index
     * of live subscriptions.
     */
    private static void becomeCursor(Subscription subscription, ChangePosition at) {
        subscription.live = false;
        subscription.position = at.compareTo(subscription.position) > 0 ? at : subscription.position;
    }

    private void sendLive(Subscription subscription, List<Change> wanted, SharedItems shared) {
        List<WatchItem> items = new ArrayList<>(wanted.size());
        for (int i = 0; i < wanted.size(); i++) {
            // The subscription may have stopped being live partway through this transaction. It then reads the
            // remaining changes from the change log later, so none of these items may be flagged as the last.
            boolean last = i == wanted.size() - 1 && subscription.live;
            Change change = wanted.get(i);
            EventType seenAs = Objects.requireNonNull(
                    subscription.aclFilter.of(change), "a change to be sent must be visible to the subscriber");
            items.add(shared.of(change, seenAs, last, subscription.withStat, subscription.withData));
        }
        send(subscription, items);
    }

    /** Runs one turn of the cursor, and returns the number of changes and znodes examined, at least 1. */
    private int runCursor(Subscription subscription, int visitsMax) {
        if (!subscription.mayRead()) {
            pages.leave(subscription);
            parkIfCongested(subscription);
            return 1; // the subscription's connection has become congested
        }
        CatchUp turn = new CatchUp(log, tree, pages, sendBudget, subscription, applied, visitsMax);
        CatchUp.End end = turn.run();
        if (turn.items().isEmpty()) {
            sendBudget.settle(subscription, 0);
        } else {
            send(subscription, turn.items());
            subscription.awaitsBlobs = output.isWaitingForBlobs(subscription.id);
        }
        turn.dryRunDenials().forEach(path -> output.wouldHide(path, subscription.identities));
        ZnodePath tooLong = turn.tooLong();
        if (tooLong != null) {
            endTooLarge(tooLong, subscription);
        } else if (chargeLastSentPath(subscription)) {
            onTurnEnded(subscription, end);
        } else {
            remove(subscription);
            output.end(
                    subscription.id,
                    Refused.of(applied, ErrorCode.LIMIT_REACHED, bounds.memory().exhaustedMessage()));
        }
        return Math.max(turn.visits(), 1);
    }

    /**
     * Charges the watch memory budget for storing the path of the last znode that the subscription sent. That path may
     * be much longer than the watched path. Returns false if the budget is exhausted.
     */
    private static boolean chargeLastSentPath(Subscription subscription) {
        String skipped = Objects.equals(subscription.scanned, subscription.shown) ? null : subscription.scanned;
        long bytes = chargeFor(subscription.shown) + chargeFor(skipped);
        long more = bytes - subscription.shownBytesCharged;
        if (more < 0) {
            subscription.connection.memory.release(-more);
        } else if (more > 0 && !subscription.connection.memory.tryCharge(more)) {
            return false;
        }
        subscription.shownBytesCharged = bytes;
        return true;
    }

    private static long chargeFor(@Nullable String path) {
        return path == null ? 0 : Math.max(0, WatchBudget.bytesOf(path) - SHOWN_BYTES_FREE);
    }

    private void endTooLarge(ZnodePath tooLong, Subscription subscription) {
        remove(subscription);
        output.end(
                subscription.id,
                Refused.at(
                        applied,
                        ErrorCode.REPLY_TOO_LARGE,
                        tooLong.value(),
                        "The data of " + tooLong + " exceeds the limit of " + ApiCodec.DATA_BYTES_MAX
                                + " bytes for a watch event: watch without data, and read the data separately"));
    }

    private void onTurnEnded(Subscription subscription, CatchUp.End end) {
        if (end == CatchUp.End.PAUSED) {
            wakeReader(subscription);
        } else if (end != CatchUp.End.AWAITS_BLOCK) {
            pages.leave(subscription);
        }
        if (end == CatchUp.End.CAUGHT_UP && !subscription.awaitsBlobs) {
            subscription.live = true;
            interest.add(subscription);
        } else if (end == CatchUp.End.AHEAD_OF_STATE) {
            Zxid awaited = subscription.requiredZxid();
            subscription.awaitedState = awaited;
            aheadOfState.computeIfAbsent(awaited, zxid -> new LinkedHashSet<>()).add(subscription);
        } else if (end == CatchUp.End.HISTORY_MISMATCH) {
            onHistoryMismatch(subscription);
        } else if (end == CatchUp.End.AWAITS_DEMAND) {
            subscription.awaitsDemand = true;
        } else if (end == CatchUp.End.AWAITS_BUDGET && !subscription.awaitsBlobs) {
            sendBudget.block(subscription);
        }
    }

    private void wake(Subscription subscription) {
        if (!subscription.live && subscription.wantedBlock == null && subscription.awaitedState == null) {
            wakeReader(subscription);
        }
    }

    private void wakeReader(Subscription subscription) {
        if (subscription.awaitsBlobs || subscription.awaitsBudget) {
            return;
        }
        if (subscription.mayRead()) {
            catchingUp.add(subscription);
        } else {
            pages.leave(subscription);
            parkIfCongested(subscription);
        }
    }

    /** Parks the subscription until its connection is no longer congested. */
    private static void parkIfCongested(Subscription subscription) {
        if (subscription.connection.congested && !subscription.awaitsDemand) {
            subscription.connection.parked.add(subscription);
        }
    }

    private void send(Subscription subscription, List<WatchItem> items) {
        Invariant.check(
                items.size() <= subscription.demand,
                "cannot send %s watch items: the subscriber has requested only %s",
                items.size(),
                subscription.demand);
        subscription.demand -= items.size();
        subscription.lastSent = items.get(items.size() - 1).zxid();
        subscription.timesFoundStalled = 0;
        sendBudget.settle(subscription, ItemSize.of(items));
        output.emit(subscription.connection.number, subscription.id, items);
    }

    private void remove(Subscription subscription) {
        byId.remove(subscription.id);
        catchingUp.remove(subscription);
        stopAwaitingState(subscription);
        bucketOf(subscription).remove(subscription);
        interest.remove(subscription);
        pages.leave(subscription);
        WatchConnection connection = subscription.connection;
        connection.parked.remove(subscription);
        sendBudget.unblock(subscription);
        connection.memory.release(subscription.shownBytesCharged);
        subscription.shownBytesCharged = 0;
        if (connection.subscriptions.remove(subscription)) {
            forgetIfIdle(connection);
        }
    }

    private Set<Subscription> bucketOf(Subscription subscription) {
        return buckets.get((int) (subscription.id % bounds.bookmarkTicks()));
    }
}
