package io.fluxkeeper.spring.integration;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.support.Shutdown;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.ExpirableLockRegistry;

/**
 * A lock registry for Spring Integration 6 and 7. Its locks are fair, reentrant and owned by a thread, and are held
 * until they are unlocked or the client's session ends. Only held and awaited locks use memory. Thread-safe.
 *
 * <p>If a lock was lost, {@code unlock} throws {@link java.util.ConcurrentModificationException}. Re-entering a lost
 * lock, like any other failure to lock, throws {@link org.springframework.dao.CannotAcquireLockException}.
 */
@SuppressWarnings("rawtypes") // the interface has a type parameter only in Spring Integration 7
public final class FluxkeeperLockRegistry implements ExpirableLockRegistry {
    /** Longer keys are hashed, which keeps paths within the service's limits of length and depth. */
    private static final int KEY_LENGTH_MAX = 1_000;

    private final FluxkeeperClient client;
    private final String prefix;
    private final ThreadHolds holds = new ThreadHolds();

    /** @param path the parent znode of the locks, which is created on demand */
    public FluxkeeperLockRegistry(FluxkeeperClient client, String path) {
        this.client = client;
        this.prefix = ZnodePath.of(path).equals(ZnodePath.ROOT) ? path : path + "/";
        Shutdown shutdown = ClientInternals.shutdown(client);
        shutdown.onClose(shutdown.keepingSession(holds.drain()));
    }

    /**
     * Returns the lock for a key. Keys with the same text give equal, interchangeable locks.
     *
     * @throws IllegalArgumentException unless the key is a string, number, UUID or enum constant
     */
    @Override
    public Lock obtain(Object key) {
        return new RegistryLock(client, pathOf(key), holds);
    }

    /**
     * Returns the fence of a lock, for writes that must be rejected once the lock is lost.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    public Fence fence(Object key) {
        return holds.require(pathOf(key)).fence();
    }

    /** Does nothing, because this registry keeps no unused locks. */
    @Override
    public void expireUnusedOlderThan(long age) {}

    /**
     * Uses the same path as {@code ZookeeperLockRegistry}, and a hash for a key that cannot be part of a path. Escaping a slash would
     * let two instances hold one key during a deployment. The lock of {@code a/b} is independent of that of {@code a}, because only
     * ephemeral children are lock nodes.
     */
    private String pathOf(Object key) {
        String text = textOf(key);
        boolean verbatim = !text.isEmpty() && text.length() <= KEY_LENGTH_MAX && isPath(prefix + text);
        return prefix + (verbatim ? text : UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Rejects other types, because their text may differ between instances, which would then lock different paths. */
    private static String textOf(@Nullable Object key) {
        if (key instanceof CharSequence || key instanceof Number || key instanceof UUID || key instanceof Enum) {
            return String.valueOf(key);
        }
        throw new IllegalArgumentException("A lock key must be a string, number, UUID or enum constant, not "
                + (key == null ? "null" : key.getClass().getName()));
    }

    private static boolean isPath(String text) {
        try {
            return ZnodePath.of(text).value().equals(text);
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }
}
