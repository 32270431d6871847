package io.fluxkeeper.client;

import io.fluxkeeper.client.call.Retries;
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
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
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
     * @param stat the stat as of the znode's own last event; creating or deleting a child does not update it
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

    private static final Logger LOG = LoggerFactory.getLogger(ZnodeCache.class);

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

    /**
     * Creates a cache that reloads after a transient failure and logs any other, because a caller of {@link #get}
     * notices neither. The first load is not retried: {@link #ready} reports its failure.
     */
    static ZnodeCache following(ZnodePath path, Flux<TreeEvent> observation) {
        AtomicBoolean loaded = new AtomicBoolean();
        return new ZnodeCache(observation
                .doOnNext(event -> {
                    if (event instanceof TreeEvent.Exact) {
                        loaded.set(true);
                    }
                })
                .retryWhen(Retries.of("the cache of " + path)
                        .filter(why -> loaded.get()
                                && (Retries.isTransient(why) || why instanceof SubscriberStalledException)))
                .doOnError(why -> LOG.warn("the cache of {} is no longer updated: {}", path, String.valueOf(why))));
    }

    /** Emits this cache once it has loaded the full state. Fails if a failure has ended the cache, even after that. */
    public Mono<ZnodeCache> ready() {
        return Mono.defer(() -> {
            Throwable why = failure;
            return why == null ? FatalErrors.guard(ready.asMono()) : Mono.error(why);
        });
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
            if (reloading && (lastReloaded == null || changed.path().compareTo(lastReloaded) > 0)) {
                // The peer has passed this path while skipping unreadable znodes, so no Present event follows for it.
                removeSkippedZnodes(changed.path());
                lastReloaded = changed.path();
            }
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
