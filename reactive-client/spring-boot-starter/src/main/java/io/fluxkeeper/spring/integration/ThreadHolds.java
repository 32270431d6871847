package io.fluxkeeper.spring.integration;

import io.fluxkeeper.client.recipe.lock.Lease;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Records which locks each thread holds, and how often. Every method concerns only the current thread. */
final class ThreadHolds {
    private record Key(Thread thread, String path) {
        Key(String path) {
            this(Thread.currentThread(), path);
        }
    }

    private record Hold(Lease lease, long count) {}

    private final Map<Key, Hold> holds = new ConcurrentHashMap<>();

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

    void enter(String path, Lease lease) {
        holds.compute(new Key(path), (key, hold) -> new Hold(lease, hold == null ? 1 : hold.count() + 1));
    }

    /** Returns true if that was the thread's last hold of the lock. */
    boolean exit(String path) {
        return holds.computeIfPresent(
                        new Key(path),
                        (key, hold) -> hold.count() == 1 ? null : new Hold(hold.lease(), hold.count() - 1))
                == null;
    }
}
