package io.fluxkeeper.spring.integration;

import io.fluxkeeper.client.recipe.lock.Lease;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Records which locks each thread holds, and how often. Except for {@link #drain}, every method concerns only the current thread. */
final class ThreadHolds {
    private static final Duration DRAIN_INTERVAL = Duration.ofMillis(20);

    private record Key(Thread thread, String path) {
        Key(String path) {
            this(Thread.currentThread(), path);
        }
    }

    private record Hold(Lease lease, long count) {}

    private final Map<Key, Hold> holds = new ConcurrentHashMap<>();
    private volatile boolean closing;

    @Nullable Lease find(String path) {
        Hold hold = holds.get(new Key(path));
        return hold == null ? null : hold.lease();
    }

    Lease require(String path) {
        Lease lease = find(path);
        if (lease == null) {
            throw new IllegalMonitorStateException(
                    "Thread " + Thread.currentThread().getName() + " does not hold the lock on " + path);
        }
        return lease;
    }

    /** Returns false, and records nothing, for a new lock that {@link #drain} might not wait for. */
    boolean enter(String path, Lease lease) {
        Hold entered =
                holds.compute(new Key(path), (key, hold) -> new Hold(lease, hold == null ? 1 : hold.count() + 1));
        Thread current = Thread.currentThread();
        boolean late = closing
                && entered.count() == 1
                && holds.keySet().stream()
                                .filter(key -> key.thread() == current)
                                .count()
                        == 1;
        if (late) {
            exit(path);
        }
        return !late;
    }

    /** Completes when no thread but the subscribing one works under a lock. It polls, because a thread can die without unlocking. */
    Mono<Void> drain() {
        return Mono.defer(() -> {
            closing = true;
            Thread closer = Thread.currentThread();
            return isUsedBesides(closer)
                    ? Mono.delay(DRAIN_INTERVAL)
                            .repeat(() -> isUsedBesides(closer))
                            .then()
                    : Mono.empty();
        });
    }

    private boolean isUsedBesides(Thread closer) {
        return holds.entrySet().stream()
                .filter(hold -> !hold.getValue().lease().left().isZero())
                .map(hold -> hold.getKey().thread())
                .anyMatch(thread -> thread != closer && thread.isAlive());
    }

    /** Returns true if that was the thread's last hold of the lock. */
    boolean exit(String path) {
        return holds.computeIfPresent(
                        new Key(path),
                        (key, hold) -> hold.count() == 1 ? null : new Hold(hold.lease(), hold.count() - 1))
                == null;
    }
}
