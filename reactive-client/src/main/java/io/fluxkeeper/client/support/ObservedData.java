package io.fluxkeeper.client.support;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A copy of znode data, built from the events of an observation. */
public final class ObservedData {
    /** Stands for null data, and is told from empty data by its identity. */
    public static final byte[] NO_DATA = {};

    /** Stands for data of which no reachable peer has an intact copy. Also compared by identity. */
    public static final byte[] DAMAGED = {};

    /** Stands for data that an ACL has made unreadable. Also compared by identity. */
    public static final byte[] HIDDEN = {};

    /**
     * The largest subtree that is decoded on the client's event loop. Each transaction copies the whole subtree, so a
     * burst of writes to a larger one would delay the session's heartbeats.
     */
    private static final int INLINE_ZNODES_MAX = 100;

    private final SortedMap<ZnodePath, byte[]> znodes = new TreeMap<>();

    /** The latest event of each znode in the unfinished transaction or resync. */
    private final Map<ZnodePath, TreeEvent.OfZnode> pending = new TreeMap<>();

    private boolean resyncing = true;

    /** Emits the data after the initial state and after each transaction. A slow subscriber gets the latest. */
    public static Flux<SortedMap<ZnodePath, byte[]>> latest(Flux<TreeEvent> observation) {
        return latest(observation, Mono::just);
    }

    /** @param amend is applied to one state at a time, before it is emitted */
    public static Flux<SortedMap<ZnodePath, byte[]>> latest(
            Flux<TreeEvent> observation,
            Function<SortedMap<ZnodePath, byte[]>, Mono<SortedMap<ZnodePath, byte[]>>> amend) {
        return Flux.defer(() -> {
            ObservedData stored = new ObservedData();
            Worker worker = new Worker();
            return observation
                    .filter(stored::apply)
                    .onBackpressureLatest() // merges the changes that arrive while a large subtree is decoded
                    .concatMap(
                            event -> stored.size() > INLINE_ZNODES_MAX
                                    ? Mono.just(event).publishOn(worker.scheduler())
                                    : Mono.just(event),
                            0)
                    .onBackpressureLatest()
                    .concatMap(_ -> amended(stored.znodes(), amend, worker), 0)
                    .doFinally(_ -> worker.end());
        });
    }

    private static Mono<SortedMap<ZnodePath, byte[]>> amended(
            SortedMap<ZnodePath, byte[]> znodes,
            Function<SortedMap<ZnodePath, byte[]>, Mono<SortedMap<ZnodePath, byte[]>>> amend,
            Worker worker) {
        Mono<SortedMap<ZnodePath, byte[]>> amended = amend.apply(znodes);
        return znodes.size() > INLINE_ZNODES_MAX ? amended.publishOn(worker.scheduler()) : amended;
    }

    /** The thread of one subscription, which only a large subtree needs. */
    private static final class Worker {
        private @Nullable Scheduler thread;
        private boolean ended;

        synchronized Scheduler scheduler() {
            if (ended) {
                return Schedulers.immediate();
            }
            thread = thread == null ? OwnThread.named("fluxkeeper-values") : thread;
            return thread;
        }

        /** Does not interrupt, because a subscriber may cancel on this very thread and then go on. */
        synchronized void end() {
            ended = true;
            if (thread != null) {
                thread.disposeGracefully().subscribe();
            }
        }
    }

    /**
     * Accepts an event and returns whether the copy was updated. That happens only at the end of a transaction or a
     * resync, because a slow subscriber reads the copy at an arbitrary time.
     */
    public synchronized boolean apply(TreeEvent event) {
        if (event instanceof TreeEvent.Reset) {
            resyncing = true;
            pending.clear();
        } else if (event instanceof TreeEvent.Exact) {
            resyncing = false;
            znodes.clear();
        } else if (event instanceof TreeEvent.OfZnode znode) {
            pending.put(znode.path(), znode);
        }
        if (resyncing || !isLastOfItsTransaction(event)) {
            return false;
        }
        pending.values().forEach(this::store);
        pending.clear();
        return true;
    }

    private void store(TreeEvent.OfZnode znode) {
        Stat stat = znode.stat();
        if (stat == null) {
            znodes.remove(znode.path());
        } else {
            znodes.put(
                    znode.path(), Objects.requireNonNullElse(znode.data(), stat.dataLength() > 0 ? DAMAGED : NO_DATA));
        }
    }

    private synchronized int size() {
        return znodes.size();
    }

    private static boolean isLastOfItsTransaction(TreeEvent event) {
        return !(event instanceof TreeEvent.Changed changed)
                || changed.position() == null
                || changed.position().ordinal() == ChangePosition.ALL;
    }

    public synchronized SortedMap<ZnodePath, byte[]> znodes() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(znodes));
    }
}
