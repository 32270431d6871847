package io.fluxkeeper.core.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.TreePlan;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.value.ChecksummedBytes;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A test fixture with watches on a tree, its change log and a store. It has one connection, number 7. */
final class WatchFixture implements WatchOutput, ChangeLog.Sink {
    static final int BOOKMARK_TICKS = 4;
    static final int STALL_TICKS = 40;
    static final int SUBSCRIPTIONS_MAX = 100;
    static final long UNSENT_BYTES_MAX = 8 << 20;
    static final int UNSENT_STALL_TICKS = 10;
    static final Watches.Bounds BOUNDS = bounds(SUBSCRIPTIONS_MAX, BOOKMARK_TICKS, STALL_TICKS);
    static final ChangeLog.Hash NO_HASH = (key, bytes, from, length) -> length;

    final Map<Long, List<WatchItem>> got = new HashMap<>();
    private final IdentityHashMap<WatchItem, WatchItem> ofAnyHistory = new IdentityHashMap<>();

    /** The history hash in the last item of each subscription. */
    final Map<Long, Integer> histories = new HashMap<>();

    /** The zxid that the service has reached; null if it is not ahead of this peer. */
    @Nullable Zxid serviceIsAt;

    final Map<Long, Refused> ended = new HashMap<>();
    final Set<Long> closed = new LinkedHashSet<>();

    /** The size of the items emitted to each connection, until a test consumes them. */
    final Map<Long, Long> unsent = new HashMap<>();

    final TreeMap<String, byte[]> rows = new TreeMap<>();
    final ChangeLog log;
    final ZnodeTree tree = ZnodeTree.withBuiltIns();
    final Watches watches;
    int emits;
    int reads;
    private @Nullable String asked;
    private long counter;
    private long tick;
    private long timeMillis;

    /** Whether transactions record a history hash, as they do from semantics version 4 on. */
    boolean saysHistory = true;

    WatchFixture() {
        this(BOUNDS, 10_000, 1 << 24);
    }

    WatchFixture(Watches.Bounds bounds, int countMax, long bytesMax) {
        log = new ChangeLog(countMax, bytesMax);
        watches = new Watches(bounds, log, tree, Zxid.ZERO, this);
    }

    /** Continues from a change log that was restored from another fixture's rows. */
    WatchFixture(Watches.Bounds bounds, ChangeLog restored, WatchFixture as) {
        log = restored;
        counter = as.counter;
        rows.putAll(as.rows);
        watches = new Watches(bounds, log, tree, as.last(), this);
    }

    static Watches.Bounds bounds(int subscriptionsMax, int bookmarkTicks, int stallTicks) {
        return new Watches.Bounds(
                subscriptionsMax,
                bookmarkTicks,
                stallTicks,
                WatchBudget.ofDefaultSize(),
                UNSENT_BYTES_MAX,
                UNSENT_STALL_TICKS);
    }

    @Override
    public void closeConnection(long connection, String reason) {
        closed.add(connection);
    }

    @Override
    public void emit(long connection, long subscription, List<WatchItem> items) {
        unsent.merge(connection, ItemSize.of(items), Long::sum);
        emits++;
        got.computeIfAbsent(subscription, s -> new ArrayList<>())
                .addAll(items.stream()
                        .map(item -> ofAnyHistory.computeIfAbsent(item, WatchFixture::ofAnyHistory))
                        .toList());
        Integer history = items.get(items.size() - 1).history();
        if (history != null) {
            histories.put(subscription, history);
        }
    }

    /** Removes the history hash, which most tests ignore; shared items remain shared. */
    private static WatchItem ofAnyHistory(WatchItem item) {
        if (item instanceof WatchItem.Started) {
            return new WatchItem.Started(item.zxid());
        } else if (item instanceof WatchItem.Changed c) {
            return new WatchItem.Changed(c.zxid(), c.ordinal(), c.last(), c.type(), c.path(), c.stat(), c.data());
        } else if (item instanceof WatchItem.Bookmark) {
            return new WatchItem.Bookmark(item.zxid());
        } else if (item instanceof WatchItem.Present p) {
            return new WatchItem.Present(p.zxid(), p.path(), p.stat(), p.data());
        }
        return item instanceof WatchItem.Exact ? new WatchItem.Exact(item.zxid()) : item;
    }

    /** Reports the service's committed zxid, which this peer may not have reached. */
    @Override
    public void requestCommitPoint() {
        watches.committed(serviceIsAt == null ? last() : serviceIsAt);
    }

    @Override
    public void end(long subscription, Refused why) {
        ended.put(subscription, why);
    }

    @Override
    public void readChanges(String fromKey, int bytesMax) {
        assertThat(asked).as("one read at a time").isNull();
        asked = fromKey;
        reads++;
    }

    @Override
    public void blockGrew(ChangeBlock block, int from, long hash) {
        rows.put(block.key(), Arrays.copyOf(block.bytes(), block.length()));
    }

    @Override
    public void blockEvicted(ChangeBlock block) {
        rows.remove(block.key());
    }

    /** Writes a checkpoint, so that the stored changes can be dropped from memory. */
    void storeHasAll() {
        log.committed(Zxid.of(1, counter), 0);
    }

    /** @return whether a read was pending */
    boolean answerRead() {
        String from = asked;
        if (from == null) {
            return false;
        }
        asked = null;
        Map<String, byte[]> page = new HashMap<>();
        rows.tailMap(from).entrySet().stream().limit(2).forEach(row -> page.put(row.getKey(), row.getValue()));
        watches.changesRead(page);
        return true;
    }

    void catchUp() {
        do {
            while (watches.hasMoreToDo()) {
                watches.catchUp(3);
            }
        } while (answerRead());
    }

    void ticks(int count) {
        for (int i = 0; i < count; i++) {
            watches.tick(++tick);
        }
    }

    void watch(long id, String path, WatchScope scope, @Nullable ChangePosition from) {
        watches.subscribe(
                7,
                id,
                new ClientRequest.Watch(ZnodePath.of(path), scope, null, null, from, null, false, true, null, null),
                List.of(Identity.ANYONE),
                false);
    }

    static ClientRequest.Watch watchOf(String path, WatchScope scope) {
        return new ClientRequest.Watch(ZnodePath.of(path), scope, null, null, null, null, false, true, null, null);
    }

    void observe(long id, String path) {
        watches.subscribe(
                7,
                id,
                new ClientRequest.Observe(ZnodePath.of(path), null, null, null, true, null, null),
                List.of(Identity.ANYONE),
                false);
    }

    void demand(long id, long items) {
        watches.demand(id, items);
        catchUp();
    }

    /** Records a transaction that changes these paths, without changing the tree. */
    Zxid happens(String... paths) {
        Zxid zxid = Zxid.of(1, ++counter);
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < paths.length; i++) {
            Stat stat = new Stat(zxid, zxid, 0, 0, 0, 0, 0, SessionId.NONE, 0, 0, zxid);
            changes.add(new Change(
                    zxid,
                    i,
                    i == paths.length - 1,
                    ChangeType.DATA_CHANGED,
                    ZnodePath.of(paths[i]),
                    stat,
                    null,
                    null,
                    null,
                    null));
        }
        happened(zxid, changes);
        return zxid;
    }

    /** Sets the timestamp of subsequent writes. */
    void at(long millis) {
        timeMillis = millis;
    }

    Zxid creates(String... paths) {
        return writes(Arrays.stream(paths)
                .map(path -> new Operation.Create(path, bytes("created"), CreateMode.PERSISTENT, null))
                .toArray(Operation[]::new));
    }

    Zxid sets(String path, String data) {
        return writes(new Operation.SetData(ZnodePath.of(path), bytes(data), -1));
    }

    Zxid deletes(String path) {
        return writes(new Operation.Delete(ZnodePath.of(path), -1));
    }

    Zxid writes(Operation... operations) {
        Zxid zxid = Zxid.of(1, ++counter);
        TreePlan plan = tree.plan(zxid, timeMillis, SessionId.NONE, 0);
        assertThat(plan.execute(List.of(operations), true)).isNull();
        tree.install(plan, new NoRows());
        happened(zxid, plan.changes());
        return zxid;
    }

    private static final class NoRows implements ZnodeTree.Sink {
        @Override
        public long znodePut(String path, long hashBefore, Znode znode) {
            return 0;
        }

        @Override
        public void znodeRemoved(String path, long hash) {}

        @Override
        public void znodeRowPut(String path, boolean added, Znode znode) {}

        @Override
        public void znodeRowRemoved(String path) {}
    }

    private void happened(Zxid zxid, List<Change> changes) {
        log.append(zxid, saysHistory ? ChecksummedBytes.of(entryOf(changes)) : null, changes, NO_HASH, this);
        watches.applied(zxid, changes);
    }

    /** The minimal payload that distinguishes one request from another. */
    private byte[] entryOf(List<Change> changes) {
        StringBuilder entry = new StringBuilder().append(timeMillis);
        for (Change change : changes) {
            entry.append(change.type()).append(change.path()).append(Arrays.toString(change.data()));
        }
        return bytes(entry.toString());
    }

    /** The zxid of the last transaction. */
    Zxid last() {
        return Zxid.of(1, counter);
    }

    List<WatchItem> items(long id) {
        return got.getOrDefault(id, List.of());
    }

    List<WatchItem.Changed> changed(long id) {
        return items(id).stream()
                .filter(WatchItem.Changed.class::isInstance)
                .map(WatchItem.Changed.class::cast)
                .toList();
    }

    List<String> paths(long id) {
        return changed(id).stream().map(change -> change.path().value()).toList();
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
