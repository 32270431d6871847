package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.PathTrie;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores ZooKeeper-style watches by path and by connection, and charges their memory. A watched path is stored once,
 * however many watches it has, and a watch is no object: it is a reference from the path to the connection, and one
 * back.
 */
final class ZooKeeperWatchTable {
    /** The heap of a watched path, excluding its characters: its string, its {@link Entry} and its place in the map. */
    private static final int PATH_BYTES = 136;

    /** The extra heap of a path with recursive watches, excluding its characters: up to two trie nodes. */
    private static final int RECURSIVE_BYTES = 280;

    private static final List<WatchKind> KINDS = List.of(WatchKind.values());

    /** A connection that has watches. */
    private static final class Watcher implements CompactSet.Member {
        final long connection;
        final WatchBudget.Account memory;
        final CompactSet<Entry> entries = new CompactSet<>();
        int watches;
        int dataWatches;

        Watcher(long connection, WatchBudget.Account memory) {
            this.connection = connection;
            this.memory = memory;
        }

        @Override
        public int id() {
            return Long.hashCode(connection);
        }
    }

    /** A watched path. The field of each kind holds null, one {@link Watcher}, or a set of several. */
    @SuppressWarnings("unchecked")
    private static final class Entry implements CompactSet.Member {
        final String path;
        private final int id;
        private @Nullable Object data;
        private @Nullable Object children;
        private @Nullable Object persistent;
        private @Nullable Object recursive;

        Entry(String path, int id) {
            this.path = path;
            this.id = id;
        }

        @Override
        public int id() {
            return id;
        }

        boolean isEmpty() {
            return data == null && children == null && persistent == null && recursive == null;
        }

        int count(WatchKind kind) {
            Object watchers = get(kind);
            return watchers instanceof CompactSet<?> several ? several.size() : watchers == null ? 0 : 1;
        }

        boolean has(WatchKind kind, Watcher watcher) {
            Object watchers = get(kind);
            return watchers instanceof CompactSet<?> several
                    ? ((CompactSet<Watcher>) several).contains(watcher)
                    : watcher.equals(watchers);
        }

        boolean hasAny(Watcher watcher) {
            for (WatchKind kind : KINDS) {
                if (has(kind, watcher)) {
                    return true;
                }
            }
            return false;
        }

        void forEach(WatchKind kind, Consumer<Watcher> action) {
            Object watchers = get(kind);
            if (watchers instanceof Watcher only) {
                action.accept(only);
            } else if (watchers != null) {
                ((CompactSet<Watcher>) watchers).forEach(action);
            }
        }

        void add(WatchKind kind, Watcher watcher) {
            Object watchers = get(kind);
            if (watchers == null) {
                set(kind, watcher);
            } else if (watchers instanceof Watcher first) {
                CompactSet<Watcher> both = new CompactSet<>();
                both.add(first);
                both.add(watcher);
                set(kind, both);
            } else {
                ((CompactSet<Watcher>) watchers).add(watcher);
            }
        }

        void remove(WatchKind kind, Watcher watcher) {
            if (get(kind) instanceof CompactSet<?> several) {
                ((CompactSet<Watcher>) several).remove(watcher);
                if (several.size() == 1) {
                    several.forEach(last -> set(kind, last));
                }
            } else {
                set(kind, null);
            }
        }

        private @Nullable Object get(WatchKind kind) {
            return switch (kind) {
                case DATA -> data;
                case CHILDREN -> children;
                case PERSISTENT -> persistent;
                case RECURSIVE -> recursive;
            };
        }

        private void set(WatchKind kind, @Nullable Object watchers) {
            switch (kind) {
                case DATA -> data = watchers;
                case CHILDREN -> children = watchers;
                case PERSISTENT -> persistent = watchers;
                case RECURSIVE -> recursive = watchers;
            }
        }
    }

    /** A {@code HashMap} of strings stays fast even if a client chooses paths with equal hash codes. */
    private final Map<String, Entry> byPath = new HashMap<>();

    private final PathTrie<Entry> recursive = new PathTrie<>();
    private final Map<Long, Watcher> byConnection = new HashMap<>();
    private final WatchBudget budget;
    private int lastId;
    private int size;

    /** The pairs of a kind and a path that have watches which ZooKeeper counts as data watches. */
    private int dataKeys;

    ZooKeeperWatchTable(WatchBudget budget) {
        this.budget = budget;
    }

    int size() {
        return size;
    }

    int sizeOf(long connection) {
        Watcher watcher = byConnection.get(connection);
        return watcher == null ? 0 : watcher.watches;
    }

    ServerReply.Overview.WatchStats dataWatches() {
        IntSummaryStatistics perConnection = byConnection.values().stream()
                .mapToInt(watcher -> watcher.dataWatches)
                .filter(count -> count > 0)
                .summaryStatistics();
        return new ServerReply.Overview.WatchStats(
                (int) perConnection.getCount(), dataKeys, (int) perConnection.getSum());
    }

    List<WatchedPath> pathsOf(long connection, int limit) {
        Watcher watcher = byConnection.get(connection);
        return watcher == null
                ? List.of()
                : watcher.entries.stream()
                        .flatMap(entry -> KINDS.stream()
                                .filter(kind -> entry.has(kind, watcher))
                                .map(kind -> new WatchedPath(entry.path, kind.name())))
                        .limit(limit)
                        .toList();
    }

    boolean has(long connection, WatchKind kind, String path) {
        Watcher watcher = byConnection.get(connection);
        Entry entry = byPath.get(path);
        return watcher != null && entry != null && entry.has(kind, watcher);
    }

    /** Returns false, and adds nothing, if the budget has no room. */
    boolean add(long connection, WatchKind kind, String path) {
        Watcher watcher = byConnection.computeIfAbsent(connection, number -> new Watcher(number, budget.newAccount()));
        Entry known = byPath.get(path);
        Entry entry = known == null ? new Entry(path, ++lastId) : known;
        if (entry.has(kind, watcher)) {
            return true;
        }
        int others = entry.count(kind);
        boolean linked = entry.hasAny(watcher);
        long bytes = bytesOfWatch(kind, path, others, linked) + (known == null ? bytesOfPath(path) : 0);
        if (!watcher.memory.tryCharge(bytes, bytesIfAlone(kind, path))) {
            return false;
        }
        if (known == null) {
            byPath.put(path, entry);
        }
        if (!linked) {
            watcher.entries.add(entry);
        }
        if (others == 0 && kind == WatchKind.RECURSIVE) {
            recursive.put(entry.path, entry);
        }
        entry.add(kind, watcher);
        count(watcher, kind, others, 1);
        return true;
    }

    /** Returns whether the watch existed. */
    boolean remove(long connection, WatchKind kind, String path) {
        Watcher watcher = byConnection.get(connection);
        Entry entry = byPath.get(path);
        if (watcher == null || entry == null || !entry.has(kind, watcher)) {
            return false;
        }
        remove(watcher, kind, entry);
        return true;
    }

    void removeAll(long connection) {
        Watcher watcher = byConnection.remove(connection);
        if (watcher != null) {
            for (Entry entry : watcher.entries.stream().toList()) {
                for (WatchKind kind : KINDS) {
                    if (entry.has(kind, watcher)) {
                        remove(watcher, kind, entry);
                    }
                }
            }
        }
    }

    /**
     * Adds the connections with a watch of this kind on the path to {@code connections}, and removes the watches if
     * they are one-shot.
     */
    void trigger(WatchKind kind, String path, Set<Long> connections) {
        Entry entry = byPath.get(path);
        if (entry == null) {
            return;
        }
        entry.forEach(kind, watcher -> connections.add(watcher.connection));
        if (kind == WatchKind.DATA || kind == WatchKind.CHILDREN) {
            List<Watcher> watchers = new ArrayList<>(entry.count(kind));
            entry.forEach(kind, watchers::add);
            watchers.forEach(watcher -> remove(watcher, kind, entry));
        }
    }

    boolean hasRecursive() {
        return !recursive.isEmpty();
    }

    /** Visits the connection and the path length of each recursive watch that covers the path, from the root down. */
    void forEachRecursive(String path, ObjIntConsumer<Long> visitor) {
        recursive.forEachAlong(
                path,
                (entry, top) -> entry.forEach(WatchKind.RECURSIVE, watcher -> visitor.accept(watcher.connection, top)));
    }

    private void remove(Watcher watcher, WatchKind kind, Entry entry) {
        entry.remove(kind, watcher);
        int others = entry.count(kind);
        boolean linked = entry.hasAny(watcher);
        long bytes = bytesOfWatch(kind, entry.path, others, linked);
        if (!linked) {
            watcher.entries.remove(entry);
        }
        if (others == 0 && kind == WatchKind.RECURSIVE) {
            recursive.remove(entry.path);
        }
        if (entry.isEmpty()) {
            byPath.remove(entry.path);
            bytes += bytesOfPath(entry.path);
        }
        watcher.memory.release(bytes, bytesIfAlone(kind, entry.path));
        count(watcher, kind, others, -1);
        if (watcher.watches == 0) {
            byConnection.remove(watcher.connection);
        }
    }

    private void count(Watcher watcher, WatchKind kind, int others, int sign) {
        size += sign;
        watcher.watches += sign;
        if (kind != WatchKind.CHILDREN) {
            watcher.dataWatches += sign;
            dataKeys += others == 0 ? sign : 0;
        }
    }

    private static long bytesOfPath(String path) {
        return PATH_BYTES + WatchBudget.bytesOf(path);
    }

    /**
     * The heap that a watch adds to a watched path.
     *
     * @param others the other connections with a watch of this kind on the path
     * @param linked whether the connection has a watch of another kind on the path
     */
    private static long bytesOfWatch(WatchKind kind, String path, int others, boolean linked) {
        long atPath = switch (others) {
            case 0 -> kind == WatchKind.RECURSIVE ? RECURSIVE_BYTES + WatchBudget.bytesOf(path) : 0;
            case 1 -> CompactSet.EMPTY_BYTES + 2 * CompactSet.MEMBER_BYTES;
            default -> CompactSet.MEMBER_BYTES;
        };
        return atPath + (linked ? 0 : CompactSet.MEMBER_BYTES);
    }

    static long bytesIfAlone(WatchKind kind, String path) {
        return bytesOfPath(path) + bytesOfWatch(kind, path, 0, false);
    }
}
