package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest.Target;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Specifies what to lock, and how. A lock is identified by a path, which is created if missing; holders and waiters are
 * lock nodes below it. Immutable.
 */
public final class LockSpec {

    private final List<Target> parts;
    private final @Nullable Duration timeout;
    private final @Nullable Duration notice;
    private final @Nullable String holder;
    private final boolean reentrant;

    private LockSpec(
            List<Target> parts,
            @Nullable Duration timeout,
            @Nullable Duration notice,
            @Nullable String holder,
            boolean reentrant) {
        this.reentrant = reentrant;
        this.parts = parts;
        this.timeout = timeout;
        this.notice = notice;
        this.holder = holder;
    }

    /**
     * Specifies an exclusive (write) lock.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static LockSpec exclusive(String path) {
        return of(new Target(ZnodePath.of(path), LockKind.EXCLUSIVE, 1, 1));
    }

    /**
     * Specifies a shared (read) lock, which excludes only exclusive holders. An exclusive request waits for earlier
     * holders and blocks later shared requests, so it cannot starve.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static LockSpec shared(String path) {
        return of(new Target(ZnodePath.of(path), LockKind.SHARED, 1, 1));
    }

    /**
     * Specifies semaphore permits, which are acquired atomically. Each permit is one znode. Permits wait for earlier
     * exclusive and shared locks on the same path.
     *
     * @param permits the number to acquire, 1 to 900
     * @param permitsMax the semaphore's total; if earlier holders or waiters have passed another value, the smallest applies
     * @throws IllegalArgumentException if an argument is invalid
     */
    public static LockSpec permits(String path, int permits, int permitsMax) {
        if (permits < 1 || permits > NODES_MAX) {
            throw new IllegalArgumentException("permits must be 1.." + NODES_MAX + ", not " + permits);
        }
        if (permits > permitsMax) {
            throw new IllegalArgumentException(
                    permits + " permits were requested, but the semaphore has only " + permitsMax);
        }
        return of(new Target(ZnodePath.of(path), LockKind.PERMIT, permits, permitsMax));
    }

    /** Maximum lock nodes per acquisition. One multi creates them all, and every fenced write checks them all. */
    private static final int NODES_MAX = RecipeOperation.Lock.NODES_MAX;

    private static LockSpec of(Target part) {
        return new LockSpec(List.of(part), null, null, null, false);
    }

    /**
     * Combines two specs into a multi-lock. All lock nodes are created in one transaction, so multi-locks cannot
     * deadlock with each other. The options of this spec apply.
     *
     * @throws IllegalArgumentException if a path occurs twice, which would deadlock
     */
    public LockSpec and(LockSpec other) {
        List<Target> both =
                Stream.concat(parts.stream(), other.parts.stream()).collect(Collectors.toUnmodifiableList());
        Set<ZnodePath> paths = new HashSet<>();
        for (Target part : both) {
            if (!paths.add(part.path())) {
                throw new IllegalArgumentException("a multi-lock must not contain the same path twice: "
                        + part.path().value());
            }
        }
        int nodeCount = both.stream().mapToInt(Target::permits).sum();
        if (nodeCount > NODES_MAX) {
            throw new IllegalArgumentException(
                    "at most " + NODES_MAX + " locks and permits can be acquired at once, not " + nodeCount);
        }
        return new LockSpec(both, timeout, notice, holder, reentrant);
    }

    /**
     * Sets the acquisition timeout, after which the call fails with {@link LockBusyException}, or with a plain
     * {@link java.util.concurrent.TimeoutException} if the service has not responded. Zero makes it a try-lock. By default there is no timeout.
     *
     * @throws IllegalArgumentException if the duration is negative
     */
    public LockSpec waitAtMost(Duration longest) {
        return new LockSpec(parts, notNegative("waitAtMost", longest), notice, holder, reentrant);
    }

    /**
     * Sets the safety margin: the work is cancelled this long before another client could acquire the lock. Increase
     * the margin for work that is slow to stop. The default is a tenth of the session timeout, and the maximum is half.
     *
     * @throws IllegalArgumentException if the duration is negative
     */
    public LockSpec notice(Duration ahead) {
        return new LockSpec(parts, timeout, notNegative("notice", ahead), holder, reentrant);
    }

    /** Sets the holder's name, which other clients see in the {@code holder} field of the lock node's data. */
    public LockSpec heldBy(String name) {
        return new LockSpec(parts, timeout, notice, name, reentrant);
    }

    /**
     * Lets work that already runs under these locks take them again, at once and with the same fence. The locks are released
     * when both the outer and the inner use have ended. Without this option, such a call fails instead of waiting for itself.
     */
    public LockSpec reentrant() {
        return new LockSpec(parts, timeout, notice, holder, true);
    }

    boolean isReentrant() {
        return reentrant;
    }

    private static Duration notNegative(String option, Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException("lock option '" + option + "' must be zero or more, not " + value);
        }
        return value;
    }

    List<Target> parts() {
        return parts;
    }

    /** The acquisition timeout; null for none. */
    @Nullable Duration timeout() {
        return timeout;
    }

    boolean isTryLock() {
        return Duration.ZERO.equals(timeout);
    }

    /** The safety margin; null for the default. */
    @Nullable Duration notice() {
        return notice;
    }

    @Nullable String holder() {
        return holder;
    }

    /** Lists the lock paths. */
    @Override
    public String toString() {
        return parts.size() == 1 // every grant describes itself with this
                ? parts.get(0).path().value()
                : parts.stream().map(part -> part.path().value()).collect(Collectors.joining(" and "));
    }
}
