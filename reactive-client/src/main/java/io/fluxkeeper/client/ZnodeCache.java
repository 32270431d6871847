package io.fluxkeeper.client;

import io.fluxkeeper.client.call.ReadableObservation;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.support.ClientAccess;
import io.fluxkeeper.client.support.CopyState;
import io.fluxkeeper.client.support.GuardedMap;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * An in-memory copy of a subtree, kept up to date until the cache or its client is closed. Once {@link #ready}, it
 * equals the service's state at {@link #zxid}. It may lag slightly; if that matters, read from the service. If the
 * changes missed during a disconnection are no longer retained, the cache reloads the full state and removes the znodes
 * deleted in the meantime. Thread-safe.
 *
 * <p>The cache answers only while it is being kept current. Reading it throws {@link IllegalStateException} before it is ready,
 * while the client may not read its path, and after it has ended. It keeps answering while the client reconnects. A cache of
 * {@link ObserveSpec#untilExact} is a snapshot, and stays readable once it is ready.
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
    private final ObserveSpec spec;
    private final CopyState state;
    private final Disposable source;

    /**
     * The last znode received during a full reload. The reload arrives in path order, so any cached znode between this
     * one and the next one received has been deleted.
     */
    private @Nullable ZnodePath lastReloaded;

    private boolean reloading;
    private volatile Zxid zxid = Zxid.ZERO;
    private volatile boolean loaded;
    private volatile boolean closed;
    private volatile @Nullable Throwable failure;

    /** @param events an observation, whose signals must be serialized */
    ZnodeCache(ObserveSpec spec, ClientAccess access, Flux<TreeEvent> events) {
        String name = "the cache of " + spec.path();
        this.spec = spec;
        this.state = new CopyState(name, access);
        this.source = events.doOnNext(this::onEvent)
                .ofType(TreeEvent.Exact.class) // only a complete load resets the backoff
                .doOnError(this::onFailure)
                .retryWhen(Retries.of(name)
                        .maxBackoff(ReadableObservation.CHECK_INTERVAL)
                        .filter(this::reloadsAfter))
                .subscribe(null, this::onEnded, this::onCompleted);
    }

    /** Only a missing access is awaited during the first load; {@link #ready} reports any other failure. */
    private boolean reloadsAfter(Throwable why) {
        boolean refused = why instanceof RefusedException refusal && refusal.code() == ErrorCode.NO_AUTH;
        boolean passes = Retries.isTransient(why) || why instanceof SubscriberStalledException;
        return !spec.endsAtExact() && (refused || loaded && passes);
    }

    /**
     * Emits this cache once it has loaded the full state. Fails while access is refused, and after a failure or the client's end
     * has ended the cache. Completes empty if the cache is closed.
     */
    public Mono<ZnodeCache> ready() {
        return Mono.defer(() -> isSnapshot() ? Mono.just(this) : state.ready(this));
    }

    /**
     * Returns the cached znode. Returns null if it does not exist, or if it lies below the cache's path and an ACL hides it.
     *
     * @throws IllegalArgumentException if the cache's spec does not cover the path
     * @throws IllegalStateException if the cache is not being kept current
     */
    public @Nullable Cached get(String path) {
        ZnodePath wanted = ZnodePath.of(path);
        requireCurrent();
        Cached found = znodes.get(wanted);
        if (found == null && !covers(wanted)) {
            throw new IllegalArgumentException("the cache of " + spec.path() + " does not cover " + path
                    + ". Pass a full path within its subtree and depth, or widen its ObserveSpec");
        }
        return found;
    }

    private boolean covers(ZnodePath path) {
        Integer depth = spec.depth();
        return spec.path().contains(path) && (depth == null || levelOf(path) - levelOf(spec.path()) <= depth);
    }

    private static long levelOf(ZnodePath path) {
        return path.isRoot() ? 0 : path.value().chars().filter(c -> c == '/').count();
    }

    /**
     * All znodes, in the order of their paths: a live, read-only view.
     *
     * @throws IllegalStateException if the cache is not being kept current; so does every later use of the view
     */
    public SortedMap<ZnodePath, Cached> znodes() {
        requireCurrent();
        return new GuardedMap<>(znodes, this::requireCurrent);
    }

    private void requireCurrent() {
        if (!isSnapshot()) {
            state.requireCurrent();
        }
    }

    private boolean isSnapshot() {
        return spec.endsAtExact() && loaded;
    }

    /** The zxid up to which the cache is known to be current; zero until it is ready. */
    public Zxid zxid() {
        return zxid;
    }

    /**
     * Streams changes to this cache from now on. A slow subscriber gets one merged change per znode, and none for a
     * znode that was created and deleted again. The changes of the first load are held back until the cache is ready. Completes when the cache is closed, and fails if the
     * client may not read the cache's path. Emitted on the client's event loop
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
                    listener.begin();
                } else {
                    ready().doOnError(listener::end).onErrorComplete().subscribe(null, null, listener::begin);
                }
            }
        };
    }

    /** Ends the observation. */
    @Override
    public void close() {
        source.dispose();
        state.onEnded(null);
        endChanges(null);
    }

    private void onFailure(Throwable why) {
        state.onFailure(why);
        if (Permissions.isDenied(why)) {
            listeners.forEach(listener -> listener.end(why));
        }
    }

    private void onEnded(Throwable why) {
        if (!spec.endsAtExact()) {
            LOG.warn("the cache of {} is no longer updated: {}", spec.path(), String.valueOf(why));
        }
        state.onEnded(why);
        endChanges(why);
    }

    private void onCompleted() {
        state.onClientClosed();
        endChanges(null);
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
            loaded = true;
            state.onLoaded();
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

    private void endChanges(@Nullable Throwable why) {
        if (closed) {
            return; // already ended, e.g. close() after a failure
        }
        failure = why;
        closed = true;
        listeners.forEach(listener -> listener.end(why));
    }
}
