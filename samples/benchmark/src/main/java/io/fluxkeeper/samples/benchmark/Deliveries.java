package io.fluxkeeper.samples.benchmark;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Tracks which changes have reached all watchers. ZooKeeper's events carry no data, so events are matched by count: the
 * nth change is delivered when every watcher has received n events.
 */
final class Deliveries {
    private final int watchers;
    private final Duration timeout;

    /** The latest changes, by number. Changes are delivered in order, so those in flight are never overwritten. */
    private final AtomicReferenceArray<@Nullable Change> recent;

    private long changes;
    private volatile @Nullable Throwable failure;

    /** @param missing the number of watchers that have not received the change */
    private record Change(long number, AtomicInteger missing, Sinks.Empty<Void> delivered) {}

    /**
     * @param inFlight the most changes that are undelivered at a time
     * @param timeout the time after which an event counts as lost
     */
    Deliveries(int watchers, int inFlight, Duration timeout) {
        this.watchers = watchers;
        this.timeout = timeout;
        recent = new AtomicReferenceArray<>(inFlight);
    }

    /** Announces a change, before its write is sent. The result completes when all watchers have received it. */
    synchronized Mono<Void> expect() {
        Throwable failed = failure;
        if (failed != null) {
            return Mono.error(failed);
        }
        Change change = new Change(++changes, new AtomicInteger(watchers), Sinks.empty());
        recent.set(indexOf(change.number()), change);
        return change.delivered().asMono().timeout(timeout, Mono.error(() -> lost(change)));
    }

    private IllegalStateException lost(Change change) {
        return new IllegalStateException("an event was lost: " + change.missing() + " of " + watchers
                + " watchers have not received change " + change.number() + " within " + timeout.toSeconds() + " s");
    }

    /** The number of changes announced so far. */
    synchronized long changes() {
        return changes;
    }

    /** Records that one watcher has received its event with this number, counting from 1. */
    void received(long number) {
        Change change = recent.get(indexOf(number));
        if (change == null || change.number() != number) {
            fail(new IllegalStateException("a watcher has received more events than there were changes"));
        } else if (change.missing().decrementAndGet() == 0) {
            change.delivered().tryEmitEmpty();
        }
    }

    /** Fails the changes in flight, and all later ones. */
    synchronized void fail(Throwable cause) {
        if (failure != null) {
            return;
        }
        failure = cause;
        for (int i = 0; i < recent.length(); i++) {
            Change change = recent.get(i);
            if (change != null) {
                change.delivered().tryEmitError(cause);
            }
        }
    }

    /** @throws Load.LoadFailedException if a watcher has failed */
    void check() {
        if (failure != null) {
            throw new Load.LoadFailedException("a watch failed: " + failure);
        }
    }

    private int indexOf(long number) {
        return (int) (number % recent.length());
    }
}
