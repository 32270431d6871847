package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Deletes temporary lock directories once they have been unused for {@link #IDLE_MIN}. Each client tracks the
 * directories in which it has released a lock, with one timer per directory rather than one per release. Thread-safe.
 */
final class IdleDirectories {
    /** How long a directory is kept after its lock is released, so that a busy lock need not recreate it each time. */
    private static final Duration IDLE_MIN = Duration.ofSeconds(5);

    /** Limits how long the deletion of an unused lock directory can delay closing the client. */
    private static final Duration CLOSE_DELAY_MAX = Duration.ofSeconds(1);

    private record Release(FluxkeeperClient client, Zxid zxid, long nanos, AtomicReference<@Nullable Stat> stat) {}

    private record Directory(ZnodePath root, ZnodePath path) {}

    private final Map<Directory, Release> lastReleases = new ConcurrentHashMap<>();

    private IdleDirectories() {}

    static IdleDirectories of(FluxkeeperClient client) {
        return ClientInternals.attachment(client, IdleDirectories.class, IdleDirectories::new);
    }

    /**
     * Records that a lock was released, and schedules the deletion of its directory. The deletion runs after
     * {@link #IDLE_MIN} or when the client closes, and is skipped if the lock has been used again. If the deletion
     * fails, the next client to release the lock tries again.
     */
    void released(FluxkeeperClient client, ZnodePath path, Stat stat) {
        Directory directory = new Directory(client.root(), path);
        Release release = new Release(client, client.lastSeen(), now(), new AtomicReference<>(stat));
        if (lastReleases.put(directory, release) == null) {
            Mono<Void> deletion = Mono.defer(() -> delete(directory)).cache();
            Disposable atClose =
                    ClientInternals.shutdown(client).onClose(deletion.timeout(CLOSE_DELAY_MAX, Mono.empty()));
            Mono.defer(() -> Mono.delay(untilIdle(directory)))
                    .repeat(() -> !untilIdle(directory).isZero())
                    .then(deletion)
                    .doFinally(end -> atClose.dispose())
                    .subscribe();
        }
    }

    /**
     * Removes and returns the directory stat that was cached when the lock was last released; null if none is cached.
     * The cached stat saves a read but may be stale, so it is used only once and a retry reads a fresh stat.
     */
    @Nullable Stat pollStat(FluxkeeperClient client, ZnodePath path) {
        Release last = lastReleases.get(new Directory(client.root(), path));
        return last == null ? null : last.stat().getAndSet(null);
    }

    private Duration untilIdle(Directory directory) {
        Release last = lastReleases.get(directory);
        return Duration.ofNanos(last == null ? 0 : Math.max(0, last.nanos() + IDLE_MIN.toNanos() - now()));
    }

    private Mono<Void> delete(Directory directory) {
        Release last = Objects.requireNonNull(lastReleases.remove(directory));
        return LockDirectories.deleteIfUnusedSince(last.client(), directory.path(), last.zxid());
    }

    /**
     * Returns the time in nanoseconds from the scheduler that {@link Mono#delay} uses, so that a simulation controls
     * both the clock and the delays.
     */
    private static long now() {
        return Schedulers.parallel().now(TimeUnit.NANOSECONDS);
    }
}
