package io.fluxkeeper.spring.shedlock;

import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.support.Shutdown;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import reactor.core.publisher.Mono;

/**
 * Stores ShedLock's locks as persistent znodes, each holding its expiry time. The layout matches ShedLock's ZooKeeper
 * provider, so instances using either provider exclude each other. Calls block, as ShedLock expects, and fail with a
 * {@link io.fluxkeeper.client.FluxkeeperException} after the client's request timeout.
 */
public final class FluxkeeperLockProvider implements ExtensibleLockProvider {
    private final FluxkeeperClient client;
    private final String prefix;

    /** @param path the parent znode of the locks, which is created on demand */
    public FluxkeeperLockProvider(FluxkeeperClient client, String path) {
        this.client = client;
        this.prefix = ZnodePath.of(path).equals(ZnodePath.ROOT) ? path : path + "/";
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration wanted) {
        Shutdown shutdown = ClientInternals.shutdown(client);
        LockedJob job = new LockedJob(shutdown, wanted.getLockAtMostUntil());
        Optional<SimpleLock> lock = Optional.empty();
        try {
            // A closing client would not wait for the unlock.
            lock = shutdown.isClosing() ? lock : acquire(wanted, job);
            return lock;
        } finally {
            if (lock.isEmpty()) {
                job.end();
            }
        }
    }

    private Optional<SimpleLock> acquire(LockConfiguration wanted, LockedJob job) {
        String znode = prefix + wanted.getName();
        return client.raw()
                .get(znode, Freshness.linearizable())
                .filter(read -> isFree(znode, read.text()))
                .flatMap(free -> replace(znode, free.stat().version(), wanted.getLockAtMostUntil()))
                .onErrorResume(NoNodeException.class, firstUse -> create(znode, wanted.getLockAtMostUntil()))
                .flatMap(version -> held(znode, version, wanted, job))
                .blockOptional();
    }

    /** Creates the lock's znode and emits its version; empty if another instance created it first. */
    private Mono<Integer> create(String znode, Instant until) {
        ZnodePath path = ZnodePath.of(znode);
        FluxkeeperClient recipe = ClientInternals.forRecipe(client, path);
        return Directories.ensure(recipe, Objects.requireNonNull(path.parent()))
                .then(recipe.raw().create(znode, bytesOf(until)))
                .thenReturn(0)
                .onErrorComplete(NodeExistsException.class);
    }

    /**
     * Sets the lock's expiry time and emits the new version; empty if the znode no longer has the expected version or
     * was deleted.
     */
    private Mono<Integer> replace(String znode, int version, Instant until) {
        return client.raw()
                .set(znode, bytesOf(until), version, false)
                .map(set -> set.stat().version())
                .onErrorComplete(BadVersionException.class)
                .onErrorComplete(NoNodeException.class);
    }

    /** Emits the acquired lock; empty if it has already expired, for example because an outage delayed the write. */
    private Mono<SimpleLock> held(String znode, int version, LockConfiguration wanted, LockedJob job) {
        return hasPassed(wanted.getLockAtMostUntil()) ? Mono.empty() : Mono.just(new Held(znode, version, wanted, job));
    }

    /**
     * A name keeps its slashes, as in ShedLock's own provider, or two instances could hold it during a deployment. So the lock
     * {@code a/b} may have created the znode of the lock {@code a}, without data.
     */
    private static boolean isFree(String znode, String text) {
        return text.isEmpty() || hasPassed(heldUntil(znode, text));
    }

    private static boolean hasPassed(Instant time) {
        return !time.isAfter(ClockProvider.now());
    }

    private static byte[] bytesOf(Instant time) {
        return time.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static Instant heldUntil(String znode, String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException invalid) {
            throw new IllegalStateException(
                    znode + " is not a ShedLock lock, because its data is not a timestamp. Delete the znode or use a"
                            + " different lock name",
                    invalid);
        }
    }

    /**
     * An acquired lock. Unlocking and extending write to the znode only if its version is unchanged. If the lock has
     * expired and another instance has acquired it, the old holder therefore cannot release it.
     */
    private final class Held extends AbstractSimpleLock {
        private final String znode;
        private final int version;
        private final LockedJob job;

        Held(String znode, int version, LockConfiguration configuration, LockedJob job) {
            super(configuration);
            this.znode = znode;
            this.version = version;
            this.job = job;
            job.lockedUntil(configuration.getLockAtMostUntil());
        }

        @Override
        protected void doUnlock() {
            // Clear the interrupt flag while unlocking, or block() would fail. A job may have been interrupted, for
            // example because this instance lost leadership.
            boolean interrupted = Thread.interrupted();
            try {
                replace(znode, version, lockConfiguration.getUnlockTime()).block();
            } finally {
                job.end();
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
            if (hasPassed(lockConfiguration.getLockAtMostUntil())) {
                return Optional.empty();
            }
            return replace(znode, version, longer.getLockAtMostUntil())
                    .flatMap(next -> held(znode, next, longer, job))
                    .blockOptional();
        }
    }
}
