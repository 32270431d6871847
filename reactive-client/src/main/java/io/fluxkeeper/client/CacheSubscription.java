package io.fluxkeeper.client;

import io.fluxkeeper.client.ZnodeCache.Change;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.RunningWork;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;

/**
 * A subscription to a cache's changes. Undelivered changes to the same znode are merged into one, and a creation
 * followed by a deletion cancels out. The backlog is therefore bounded: one entry per cached znode, plus one per
 * deletion that has not been delivered yet.
 */
final class CacheSubscription implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(CacheSubscription.class);

    private final CoreSubscriber<? super Change> actual;
    private final @Nullable RunningWork work = RunningWork.current();
    private final Consumer<CacheSubscription> onGone;
    private final AtomicLong demand = new AtomicLong();

    /**
     * The number of pending calls to {@link #emit}. Only the thread that raises this counter from 0 delivers changes.
     * Starts at 1, so that nothing is emitted until {@link #begin} is called after {@code onSubscribe}.
     */
    private final AtomicInteger wip = new AtomicInteger(1);

    /** The undelivered changes, oldest first. Synchronize on this map to access it. */
    private final Map<ZnodePath, Change> waiting = new LinkedHashMap<>();

    private volatile boolean done;
    private volatile @Nullable Throwable failure;
    private volatile boolean cancelled;

    CacheSubscription(CoreSubscriber<? super Change> actual, Consumer<CacheSubscription> onGone) {
        this.actual = actual;
        this.onGone = onGone;
    }

    void changed(Change change) {
        synchronized (waiting) {
            Change earlier = waiting.get(change.path());
            Change sum = earlier == null ? change : new Change(change.path(), earlier.before(), change.after());
            if (sum.before() == null && sum.after() == null) {
                waiting.remove(change.path());
            } else {
                waiting.put(change.path(), sum);
            }
        }
        emit();
    }

    void end(@Nullable Throwable why) {
        if (!done) {
            failure = why;
            done = true;
        }
        emit();
    }

    @Override
    public void request(long n) {
        if (Operators.validate(n)) {
            demand.accumulateAndGet(n, Operators::addCap);
            emit();
        }
    }

    @Override
    public void cancel() {
        cancelled = true;
        onGone.accept(this);
    }

    /** Called after {@code onSubscribe}; emits the changes that arrived in the meantime. */
    void begin() {
        drainLoop();
    }

    /**
     * Emits the pending changes. If another thread is already emitting, only increments {@code wip}, which makes that
     * thread loop again.
     */
    private void emit() {
        if (wip.getAndIncrement() == 0) {
            drainLoop();
        }
    }

    private void drainLoop() {
        int missed = 1;
        do {
            emitWaiting();
            missed = wip.addAndGet(-missed);
        } while (missed != 0);
    }

    private void emitWaiting() {
        while (!cancelled) {
            boolean ends = done;
            Change next = demand.get() > 0 ? poll() : null;
            if (next != null) {
                if (demand.get() != Long.MAX_VALUE) {
                    demand.decrementAndGet();
                }
                deliver(next);
            } else {
                if (ends && isEmpty()) {
                    finish();
                }
                return;
            }
        }
    }

    /**
     * Passes a change to the subscriber. A subscriber that throws is treated as cancelled (Reactive Streams rule 2.13).
     * The cache and other subscribers are not affected.
     */
    private void deliver(Change change) {
        try {
            RunningWork.run(work, () -> actual.onNext(change));
        } catch (RuntimeException | Error thrown) {
            LOG.error("a cache subscriber threw an exception and was unsubscribed", thrown);
            cancel();
            FatalErrors.report(actual, thrown);
        }
    }

    private void finish() {
        cancelled = true;
        onGone.accept(this);
        Throwable why = failure;
        if (why == null) {
            actual.onComplete();
        } else {
            actual.onError(why);
        }
    }

    private @Nullable Change poll() {
        synchronized (waiting) {
            Iterator<Change> oldest = waiting.values().iterator();
            if (!oldest.hasNext()) {
                return null;
            }
            Change next = oldest.next();
            oldest.remove();
            return next;
        }
    }

    private boolean isEmpty() {
        synchronized (waiting) {
            return waiting.isEmpty();
        }
    }
}
