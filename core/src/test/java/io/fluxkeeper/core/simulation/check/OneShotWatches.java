package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.watch.WatchedEvent;
import io.fluxkeeper.core.watch.WatchedEvent.Kind;
import io.fluxkeeper.core.watch.ZooKeeperWatches.RestoredWatches;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks one client's ZooKeeper watches across reconnects. Each watch fires once, before any reply that reflects the
 * change. Changes made while the client was disconnected fire when it restores its watches.
 */
public final class OneShotWatches {
    private record Key(WatchKind subject, String path) {}

    private final Model model;

    /** The state that the client saw when it set each watch; see {@link #look}. */
    private final Map<Key, @Nullable Object> set = new LinkedHashMap<>();

    /** Events that must arrive before the next reply. */
    private final ArrayDeque<WatchedEvent> due = new ArrayDeque<>();

    private final List<WatchedEvent> missed = new ArrayList<>();

    /** The index of the model's first change not yet reported to the client. */
    private int next;

    /** The watches in a pending restore request. */
    private @Nullable RestoredWatches restoring;

    private boolean live;

    public OneShotWatches(Model model) {
        this.model = model;
    }

    /** Called when the connection is lost; only the client remembers the watches. */
    public void disconnected() {
        live = false;
        restoring = null;
        due.clear();
        missed.clear();
    }

    /** Called when the session ends, which removes all watches. */
    public void forget() {
        disconnected();
        set.clear();
    }

    public boolean isEmpty() {
        return set.isEmpty();
    }

    /** Starts a new connection, which reports changes after that zxid. */
    public void begin(Zxid zxid) {
        disconnected();
        advance(zxid);
        live = true;
    }

    /**
     * Returns the watches to restore on a new connection.
     *
     * @param seen the zxid of the last reply
     */
    public RestoredWatches restore(Zxid seen) {
        List<String> data = new ArrayList<>();
        List<String> absent = new ArrayList<>();
        List<String> children = new ArrayList<>();
        set.forEach((key, shown) -> {
            List<String> list = key.subject == WatchKind.CHILDREN ? children : shown == null ? absent : data;
            list.add(key.path);
        });
        restoring = new RestoredWatches(seen, data, absent, children);
        return restoring;
    }

    /** Called when the watches have been restored at that zxid. */
    public void restored(Zxid zxid) {
        RestoredWatches watched = Objects.requireNonNull(restoring);
        List<WatchedEvent> expected = new ArrayList<>();
        for (String path : watched.data()) {
            Model.Node node = model.node(path, zxid);
            if (node == null || node.stat().mzxid().isAfter(watched.seen())) {
                expected.add(missed(node == null ? Kind.DELETED : Kind.DATA_CHANGED, path));
                set.remove(new Key(WatchKind.DATA, path));
            }
        }
        for (String path : watched.absent()) {
            if (model.node(path, zxid) != null) {
                expected.add(missed(Kind.CREATED, path));
                set.remove(new Key(WatchKind.DATA, path));
            }
        }
        for (String path : watched.children()) {
            Model.Node node = model.node(path, zxid);
            if (node == null || node.stat().pzxid().isAfter(watched.seen())) {
                expected.add(missed(node == null ? Kind.DELETED : Kind.CHILDREN_CHANGED, path));
                set.remove(new Key(WatchKind.CHILDREN, path));
            }
        }
        if (!expected.equals(missed)) {
            throw new Violation("one-shot watches", "set again at %s: told %s, not %s", zxid, missed, expected);
        }
        set.forEach((key, shown) -> requireUnchanged(key, shown, zxid));
        begin(zxid);
    }

    private static WatchedEvent missed(Kind kind, String path) {
        return new WatchedEvent(kind, path, WatchedEvent.MISSED);
    }

    /** Checks a received event. */
    public void event(WatchedEvent event) {
        if (event.zxid() == WatchedEvent.MISSED) {
            missed.add(event);
            return;
        }
        advance(new Zxid(event.zxid()));
        WatchedEvent expected = due.poll();
        if (!event.equals(expected)) {
            throw new Violation("one-shot watches", "told %s, due was %s; set are %s", event, expected, set);
        }
    }

    /** Called when a reply reflects the state at that zxid. */
    public void shown(Zxid zxid) {
        advance(zxid);
        if (!due.isEmpty()) {
            throw new Violation("event before reply", "a reply shows %s, and %s are due", zxid, due);
        }
    }

    /**
     * Records a watch set by a read that was answered at that zxid.
     *
     * @param alsoAbsent whether the watch is also set if the znode does not exist
     */
    public void set(WatchKind subject, String path, boolean alsoAbsent, Zxid zxid) {
        Key key = new Key(subject, path);
        Object shown = look(key, zxid);
        if (shown != null || alsoAbsent) {
            set.put(key, shown);
        }
    }

    private void requireUnchanged(Key key, @Nullable Object shown, Zxid zxid) {
        Object now = look(key, zxid);
        if (!Objects.equals(shown, now)) {
            throw new Violation("one-shot watches", "%s was %s, is %s at %s, and no event told", key, shown, now, zxid);
        }
    }

    /** Returns null if the znode does not exist. */
    private @Nullable Object look(Key key, Zxid zxid) {
        Model.Node node = model.node(key.path, zxid);
        return node == null
                ? null
                : key.subject == WatchKind.DATA ? node.stat().mzxid() : model.children(key.path, zxid);
    }

    /** Whether every change has been reported. */
    public boolean isComplete() {
        return live
                && due.isEmpty()
                && model.events().subList(next, model.events().size()).stream().noneMatch(this::isWatched);
    }

    private boolean isWatched(Model.Event event) {
        return event.type() != null && set.containsKey(new Key(WatchKind.DATA, event.path()))
                || event.type() != null
                        && event.type() != EventType.DATA_CHANGED
                        && (set.containsKey(new Key(WatchKind.CHILDREN, event.path()))
                                || set.containsKey(new Key(WatchKind.CHILDREN, parent(event.path()))));
    }

    private void advance(Zxid zxid) {
        List<Model.Event> events = model.events();
        while (next < events.size() && !events.get(next).zxid().isAfter(zxid)) {
            if (live && events.get(next).type() != null) {
                fire(events.get(next));
            }
            next++;
        }
    }

    private void fire(Model.Event event) {
        String path = event.path();
        long zxid = event.zxid().value();
        boolean data = take(WatchKind.DATA, path);
        switch (event.type()) {
            case CREATED -> expect(data, Kind.CREATED, path, zxid);
            case DATA_CHANGED -> {
                expect(data, Kind.DATA_CHANGED, path, zxid);
                return;
            }
            case DELETED -> expect(take(WatchKind.CHILDREN, path) || data, Kind.DELETED, path, zxid); // fires once
        }
        expect(take(WatchKind.CHILDREN, parent(path)), Kind.CHILDREN_CHANGED, parent(path), zxid);
    }

    private boolean take(WatchKind subject, String path) {
        Key key = new Key(subject, path);
        boolean watched = set.containsKey(key);
        set.remove(key);
        return watched;
    }

    private void expect(boolean watched, Kind kind, String path, long zxid) {
        if (watched) {
            due.add(new WatchedEvent(kind, path, zxid));
        }
    }

    private static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    @Override
    public String toString() {
        return (live ? "live " : "lost ") + set + " due " + due;
    }
}
