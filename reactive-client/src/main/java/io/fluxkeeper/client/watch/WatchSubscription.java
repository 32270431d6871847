package io.fluxkeeper.client.watch;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.SubscriberStalledException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.ItemStream;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.StreamHandler;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.RunningWork;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Operators;

/**
 * One subscriber's watch, across any number of connections. The watch tracks the position after the last item received
 * and, during a full-state transfer, the last znode received. It resumes from there at any peer, so no change is missed
 * or repeated. All state is confined to the client's event loop, which also emits the events. Only {@code demand} and
 * {@code cancelled} are shared with the subscriber, which may call {@link #request} and {@link #cancel} on any thread.
 */
public final class WatchSubscription implements Subscription {
    /**
     * How long a resumed watch keeps retrying when the peer's watch limit is reached. The peer may still count the
     * watches of the lost connection, and frees them once it notices the loss. A new watch that hits the limit fails
     * immediately.
     */
    private static final Duration WATCH_LIMIT_RETRY_TIMEOUT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(WatchSubscription.class);

    private final StreamSpec spec;
    private final WatchHost host;
    private final CoreSubscriber<? super TreeEvent> actual;
    private final @Nullable RunningWork work = RunningWork.current();
    private final Backoff backoff;
    private final Credit credit = new Credit();

    private final AtomicLong demand = new AtomicLong();
    private volatile boolean cancelled;

    private final EventBuffer buffer;

    /** The sequence number that {@link WatchRegistry} assigns. */
    long number;

    /**
     * The stream position up to which all changes have been received. If the watch was started without a position, this
     * is null until a peer reports where the watch starts.
     */
    private @Nullable ChangePosition position;

    /** The highest path received during a full-state transfer; otherwise null. */
    private @Nullable ZnodePath lastResynced;

    /**
     * A {@code Reset} item that has been received but not yet buffered, or null. The reset takes effect only when the
     * next item arrives. If the connection is lost before then, the watch can still resume from its old position.
     */
    private WatchItem.@Nullable Reset resetting;

    private boolean resyncing;

    /** The stream position up to which the subscriber has received all events; null during a full-state transfer. */
    private @Nullable ChangePosition delivered;

    private @Nullable Incoming incoming;
    private @Nullable Disposable retry;
    private boolean emitting;
    private boolean terminated;

    /** Whether the stream stays closed until the buffer has room. A stream cannot be opened without credit. */
    private boolean awaitsDemand;

    /** Whether any peer has accepted this watch before. */
    private boolean acceptedBefore;

    /**
     * The time of the first retryable rejection since this watch last received an item; null if there was none. Only
     * that first rejection is reported.
     */
    private @Nullable Long waitsSinceNanos;

    WatchSubscription(StreamSpec spec, WatchHost host, CoreSubscriber<? super TreeEvent> actual) {
        this.spec = spec;
        this.host = host;
        this.actual = actual;
        this.backoff = host.newBackoff();
        this.buffer = spec.conflated() ? new EventBuffer.Conflating() : new EventBuffer.Unconflated();
        this.position = spec.from();
        this.delivered = position;
    }

    @Override
    public void request(long n) {
        if (Operators.validate(n)) {
            demand.accumulateAndGet(n, Operators::addCap);
            host.loop().execute(this::emit);
        }
    }

    @Override
    public void cancel() {
        cancelled = true;
        host.loop().execute(() -> {
            terminated = true;
            stop();
            buffer.clear();
            host.watches().remove(this);
        });
    }

    // ---- everything below runs on the event loop ----

    void begin() {
        if (!cancelled) {
            host.register(this);
        }
    }

    /** Opens or resumes the stream. The previous stream, if any, must have been stopped. */
    void openOn(Link link) {
        credit.reset();
        int initialCredit = buffer.creditToRequest(credit, demand.get());
        if (initialCredit == 0) {
            awaitsDemand = true;
            host.watches().release(this);
            return;
        }
        resetting = null;
        Incoming next = new Incoming();
        incoming = next;
        try {
            next.stream = link.stream(
                    spec.route(),
                    spec.request(position, lastResynced, host.session(), host.atLeast()),
                    initialCredit,
                    next);
        } catch (BadRequestException tooLong) {
            end(tooLong);
        } catch (OutOfMemoryError outOfMemory) {
            host.watches().reportRetry(spec, String.valueOf(outOfMemory.getMessage()));
            retryLater();
        }
    }

    /** Whether a peer has ever accepted this watch. */
    public boolean hasBegun() {
        return acceptedBefore;
    }

    boolean hasPosition() {
        return position != null;
    }

    /**
     * Terminates the watch.
     *
     * @param why the error to signal; null to complete normally, as when the application closes the client
     */
    public void end(@Nullable Throwable why) {
        if (terminated) {
            return;
        }
        terminated = true;
        stop();
        buffer.clear();
        host.watches().remove(this);
        if (!cancelled) {
            try {
                if (why == null) {
                    actual.onComplete();
                } else {
                    actual.onError(why);
                }
            } catch (RuntimeException | Error thrown) {
                LOG.error("a subscriber threw an exception when its watch ended", thrown);
                FatalErrors.report(actual, thrown);
            }
        }
    }

    /** Cancels the current stream and any pending attempt to open one. */
    void stop() {
        awaitsDemand = false;
        host.watches().release(this);
        if (retry != null) {
            retry.dispose();
            retry = null;
        }
        Incoming last = incoming;
        if (last != null) {
            incoming = null;
            if (last.stream != null) {
                last.stream.cancel();
            }
        }
    }

    private void retryLater() {
        stop();
        retry = host.loop().after(backoff.next(), () -> {
            if (!terminated && incoming == null) {
                host.watches().open(this);
            }
        });
    }

    /** Emits buffered events up to the subscriber's demand, then replenishes the peer's credit. */
    private void emit() {
        if (emitting) {
            return; // reentrant request from onNext; the running loop sees the new demand
        }
        emitting = true;
        TreeEvent event = null;
        while (!terminated && !cancelled && demand.get() > 0 && (event = buffer.poll()) != null) {
            if (demand.get() != Long.MAX_VALUE) {
                demand.decrementAndGet();
            }
            delivered = event.position();
            deliver(event);
        }
        emitting = false;
        replenishCredit();
    }

    /**
     * Passes an event to the subscriber. A subscriber that throws is treated as cancelled (Reactive Streams rule 2.13).
     * Other subscribers are not affected.
     */
    private void deliver(TreeEvent event) {
        try {
            RunningWork.run(work, () -> actual.onNext(event));
        } catch (RuntimeException | Error thrown) {
            LOG.error("a subscriber threw an exception; its watch is cancelled", thrown);
            cancel();
            FatalErrors.report(actual, thrown);
        }
    }

    private void signalStart() {
        if (spec instanceof StreamSpec.Watched watched && !cancelled) {
            try {
                watched.onStart().run();
            } catch (RuntimeException | Error thrown) {
                end(FatalErrors.ordinary(thrown));
            }
        }
    }

    private void replenishCredit() {
        Incoming current = incoming;
        if (awaitsDemand) {
            awaitsDemand = false;
            host.watches().open(this);
        } else if (current != null && current.stream != null) {
            int more = buffer.creditToRequest(credit, demand.get());
            if (more > 0) {
                current.stream.request(more);
            }
        }
    }

    private void onItem(WatchItem item) {
        host.seen(item.zxid());
        backoff.reset();
        if (item instanceof WatchItem.Changed changed) {
            onChanged(changed);
        } else if (item instanceof WatchItem.Bookmark bookmark) {
            onBookmark(positionAfter(bookmark));
        } else if (item instanceof WatchItem.Started started) {
            onStarted(started);
        } else {
            onState(item);
        }
        emit();
    }

    /**
     * Handles a bookmark, with which the peer reports that there are no further changes up to the given position.
     * Advances {@code position}. Also advances {@code delivered}, unless events are buffered or a resync is in
     * progress.
     */
    private void onBookmark(ChangePosition quietUpTo) {
        advance(quietUpTo);
        if (buffer.isEmpty() && !resyncing) {
            delivered = position;
        }
    }

    /** Records the start position that the peer chose for a watch that starts "now". */
    private void onStarted(WatchItem.Started started) {
        if (position == null) {
            position = positionAfter(started);
            delivered = position;
        }
    }

    private static ChangePosition positionAfter(WatchItem item) {
        return ChangePosition.after(item.zxid(), item.history());
    }

    private void onState(WatchItem item) {
        if (item instanceof WatchItem.Reset reset) {
            // This call has no effect unless the reset's zxid is older than the highest zxid that the client has seen.
            host.onHistoryChanged(reset.zxid());
            resetting = reset;
            return;
        }
        applyPendingReset();
        ChangePosition before = position;
        position = positionAfter(item);
        if (item instanceof WatchItem.Present present) {
            lastResynced = present.path();
            buffer.add(new TreeEvent.Present(present.zxid(), present.path(), present.stat(), present.data()), before);
        } else {
            resyncing = false;
            lastResynced = null;
            buffer.add(new TreeEvent.Exact(item.zxid(), item.history()), before);
        }
    }

    private void applyPendingReset() {
        if (resetting != null) {
            if (position != null) {
                LOG.warn(
                        "{} of {} cannot resume after {} and restarts from the current state; a subscriber that ignores"
                                + " TreeEvent.Reset misses the changes in between",
                        spec.route().name(),
                        spec.path(),
                        position);
            }
            resyncing = true;
            buffer.add(new TreeEvent.Reset(resetting.zxid()), position);
            position = positionAfter(resetting);
            lastResynced = null;
            resetting = null;
        }
    }

    private void onChanged(WatchItem.Changed changed) {
        applyPendingReset();
        if (resyncing && (lastResynced == null || changed.path().compareTo(lastResynced) > 0)) {
            lastResynced = changed.path(); // the peer has passed this path while skipping unreadable znodes
        }
        Zxid zxid = changed.zxid();
        ChangePosition behind = changed.last()
                ? positionAfter(changed)
                : new ChangePosition(zxid, changed.ordinal() + 1, changed.history());
        ChangePosition before = position;
        if (!isDuplicate(changed)) {
            buffer.add(
                    new TreeEvent.Changed(
                            zxid,
                            resyncing ? null : behind,
                            changed.type(),
                            changed.path(),
                            changed.stat(),
                            changed.data()),
                    before);
        }
        advance(behind);
    }

    /** Whether the change is a duplicate, sent because the peer started before the requested position. */
    private boolean isDuplicate(WatchItem.Changed changed) {
        return position != null && position.compareTo(new ChangePosition(changed.zxid(), changed.ordinal())) > 0;
    }

    private void advance(ChangePosition to) {
        if (position == null || to.compareTo(position) > 0) {
            position = to;
        }
    }

    private void onRefused(ServerReply.Refused refused) {
        host.seen(refused.zxid());
        if (host.handleSessionError(refused)) {
            // The session will either resume this watch with openOn() or terminate it with end().
            return;
        }
        if (refused.code() == ErrorCode.OTHER_HISTORY) {
            host.onHistoryChanged(refused.zxid());
        }
        if (refused.code() == ErrorCode.SUBSCRIBER_STALLED) {
            end(new SubscriberStalledException(delivered, refused.message()));
        } else if (refused.code().passes()
                || refused.code() == ErrorCode.LIMIT_REACHED && acceptedBefore && withinRetryTimeout()) {
            if (waitsSinceNanos == null) {
                waitsSinceNanos = host.loop().nanos();
                host.watches().reportRetry(spec, refused.code() + ": " + refused.message());
            }
            retryLater();
        } else {
            end(ErrorResponses.exceptionOf(refused, 0));
        }
    }

    private boolean withinRetryTimeout() {
        return waitsSinceNanos == null || host.loop().nanos() - waitsSinceNanos < WATCH_LIMIT_RETRY_TIMEOUT.toNanos();
    }

    /** Handles the items of one connection. Items from earlier connections are ignored. */
    private final class Incoming implements StreamHandler<WatchItem> {
        private @Nullable ItemStream<WatchItem> stream;
        private boolean answered;

        @Override
        public void onItem(WatchItem item) {
            if (incoming == this) {
                if (!answered) {
                    answered = true;
                    host.watches().release(WatchSubscription.this);
                }
                credit.arrived();
                waitsSinceNanos = null;
                if (!acceptedBefore) {
                    acceptedBefore = true;
                    signalStart();
                }
                WatchSubscription.this.onItem(item);
            }
        }

        @Override
        public void onRefused(ServerReply.Refused refused) {
            if (incoming == this) {
                WatchSubscription.this.onRefused(refused);
            }
        }

        /**
         * Reopens the stream after a delay. If the whole connection was lost, the next connection resumes the watch
         * instead.
         */
        @Override
        public void onLost(Throwable cause) {
            if (incoming == this) {
                retryLater();
            }
        }
    }
}
