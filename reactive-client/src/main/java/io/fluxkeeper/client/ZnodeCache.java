package io.fluxkeeper.client;

import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * An in-memory copy of a subtree, kept up to date until the cache or its client is closed. Once {@link #ready}, it
 * equals the service's state at {@link #zxid}. It may lag slightly; if that matters, read from the service. If the
 * changes missed during a disconnection are no longer retained, the cache reloads the full state and removes the znodes
 * deleted in the meantime. Thread-safe.
 */
public final class ZnodeCache implements AutoCloseable {
    /**
     * A cached znode.
     *
     * @param data null if the spec excludes data or the data is null
     */
    public record Cached(ZnodePath path, Stat stat, byte @Nullable [] data) implements WithData {
        /** @throws IllegalStateException if the cache does not hold the znode's data */
        @Override
        public String text() {
            if (data == null && stat.dataLength() > 0) {
                throw new IllegalStateException(
                        "the cache has no data for " + path + "; add includingData() to its spec");
            }
            return WithData.super.text();
        }

        @Override
        public String toString() {
            return "Cached[path=" + path + ", stat=" + stat + ", data=" + ZnodeData.describe(data) + "]";
        }
    }

    /**
     * The net change to a znode since the subscriber of {@link #changes} was last notified about it.
     *
     * @param before null if the znode did not exist
     * @param after null if the znode no longer exists
     */
    public record Change(
            ZnodePath path,
            @Nullable Cached before,
            @Nullable Cached after) {}

    private final ConcurrentSkipListMap<ZnodePath, Cached> znodes = new ConcurrentSkipListMap<>();
    private final CopyOnWriteArrayList<CacheSubscription> listeners = new CopyOnWriteArrayList<>();
    private final Sinks.One<ZnodeCache> ready = Sinks.one();
    private final Disposable source;

    /**
     * The last znode received during a full reload. The reload arrives in path order, so any cached znode between this
     * one and the next one received has been deleted.
     */
    private @Nullable ZnodePath lastReloaded;

    private boolean reloading;
    private volatile Zxid zxid = Zxid.ZERO;
    private volatile boolean closed;
    private volatile @Nullable Throwable failure;

    /** @param events an observation, whose signals must be serialized */
    ZnodeCache(Flux<TreeEvent> events) {
        source = events.subscribe(this::onEvent, this::end, () -> end(null));
    }

    /** Emits this cache once it has loaded the full state. Fails if the observation fails. */
    public Mono<ZnodeCache> ready() {
        return FatalErrors.guard(ready.asMono());
    }

    /** Returns the cached znode, or null if it does not exist. */
    public @Nullable Cached get(String path) {
        return znodes.get(ZnodePath.of(path));
    }

    /** All znodes, in the order of their paths: a live, read-only view. */
    public SortedMap<ZnodePath, Cached> znodes() {
        return Collections.unmodifiableSortedMap(znodes);
    }

    /** The zxid up to which the cache is known to be current; zero until it is ready. */
    public Zxid zxid() {
        return zxid;
    }

    /**
     * Streams changes to this cache from now on. A slow subscriber gets one merged change per znode, and none for a
     * znode that was created and deleted again. Completes when the cache is closed. Emitted on the client's event loop
     * or on a requesting thread.
     */
    public Flux<Change> changes() {
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super Change> actual) {
                CacheSubscription listener = new CacheSubscription(actual, listeners::remove);
                listeners.add(listener);
                actual.onSubscribe(listener);
                if (closed) {
                    listener.end(failure);
                }
                listener.begin();
            }
        };
    }

    /** Ends the observation; the contents remain readable. */
    @Override
    public void close() {
        source.dispose();
        end(null);
    }

    private void onEvent(TreeEvent event) {
        if (event instanceof TreeEvent.Changed changed) {
            boolean deleted = changed.type() == EventType.DELETED;
            Stat stat = changed.stat();
            put(changed.path(), deleted || stat == null ? null : new Cached(changed.path(), stat, changed.data()));
            if (!reloading && ChangePosition.after(changed.zxid()).equals(changed.position())) {
                zxid = changed.zxid(); // advance only at the transaction's last event
            }
        } else if (event instanceof TreeEvent.Reset) {
            reloading = true;
            lastReloaded = null;
        } else if (event instanceof TreeEvent.Present present) {
            Stat stat = present.stat();
            removeSkippedZnodes(present.path());
            put(present.path(), stat == null ? null : new Cached(present.path(), stat, present.data()));
            lastReloaded = present.path();
        } else {
            removeSkippedZnodes(null);
            reloading = false;
            zxid = event.zxid();
            ready.tryEmitValue(this);
        }
    }

    /**
     * Removes the cached znodes whose paths lie between {@link #lastReloaded} and {@code end}. A reload sends all
     * existing znodes in path order, so a znode that it skipped has been deleted.
     *
     * @param end exclusive upper bound; null for none
     */
    private void removeSkippedZnodes(@Nullable ZnodePath end) {
        SortedMap<ZnodePath, Cached> rest = lastReloaded == null ? znodes : znodes.tailMap(lastReloaded, false);
        SortedMap<ZnodePath, Cached> gone = end == null ? rest : rest.headMap(end);
        for (ZnodePath path : gone.keySet()) {
            put(path, null);
        }
    }

    private void put(ZnodePath path, @Nullable Cached after) {
        Cached before = after == null ? znodes.remove(path) : znodes.put(path, after);
        boolean same = before == null ? after == null : after != null && before.stat.equals(after.stat);
        if (!same) {
            for (CacheSubscription listener : listeners) {
                listener.changed(new Change(path, before, after));
            }
        }
    }

    private void end(@Nullable Throwable why) {
        if (closed) {
            return; // already ended, e.g. close() after a failure
        }
        failure = why;
        closed = true;
        if (why == null) {
            ready.tryEmitEmpty();
        } else {
            ready.tryEmitError(why);
        }
        listeners.forEach(listener -> listener.end(why));
    }
}
