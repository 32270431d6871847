package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.support.BlockingContext;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/** The locks under which some work runs, innermost first. The work's Reactor context carries them. */
record HeldLocks(Grant grant, @Nullable HeldLocks outer) {
    private static final Logger LOG = LoggerFactory.getLogger(DistributedLock.class);
    private static final Duration STUCK_AFTER = Duration.ofSeconds(5);

    /** Returns the locks of the work that is now subscribing to the wanted lock; null if the subscriber is not part of such work. */
    static @Nullable HeldLocks of(ContextView context, LockSpec wanted) {
        if (context.hasKey(HeldLocks.class)) {
            return context.get(HeldLocks.class);
        }
        HeldLocks onThread = onThread();
        if (onThread == null) {
            return null;
        }
        return switch (BlockingContext.caller()) {
            case BLOCKS -> onThread;
            case SUBSCRIBES, TAKES_FUTURE ->
                wanted.isReentrant() || wanted.parts().stream().allMatch(lock -> lock.kind() == LockKind.SHARED)
                        ? onThread
                        : null;
            case UNRELATED -> null;
        };
    }

    private static @Nullable HeldLocks onThread() {
        return BlockingContext.current().getOrDefault(HeldLocks.class, null);
    }

    /**
     * Watches a request that waits for the blocking work on this thread, until the result is disposed. If that work goes on and has a
     * future of the request, the request fails. Any other is only logged, because it may be the work's successor.
     */
    static @Nullable Disposable watchForDeadlock(
            FluxkeeperClient client, LockSpec wanted, Consumer<LockReentryException> fail) {
        HeldLocks held = onThread();
        if (held == null || held.conflict(client, wanted) == null) {
            return null;
        }
        Mono<String> stuck = Mono.delay(STUCK_AFTER).mapNotNull(late -> held.conflict(client, wanted));
        if (BlockingContext.caller() == BlockingContext.Caller.TAKES_FUTURE) {
            return stuck.map(LockReentryException::new).subscribe(fail);
        }
        return stuck.subscribe(late -> LOG.warn(
                "the lock on {} was requested on the thread of the work that still holds it."
                        + " If that work waits for the request, this is a deadlock: pass the fence on instead",
                wanted));
    }

    static Context add(Context context, Grant grant, @Nullable HeldLocks outer) {
        return context.put(HeldLocks.class, new HeldLocks(grant, outer));
    }

    /** Returns the grant that the request re-enters, or null. Shared locks always re-enter, since they would deadlock behind a waiting writer. */
    @Nullable Grant covering(FluxkeeperClient client, LockSpec wanted) {
        for (Grant held : grantsOf(client)) {
            boolean covers = wanted.parts().stream()
                    .allMatch(lock -> covers(partAt(held, client, lock), lock, wanted.isReentrant()));
            // The fence resolves paths against the root of the client that took the lock.
            if (covers && held.timer.client().root().equals(client.root())) {
                return held;
            }
        }
        return null;
    }

    private static boolean covers(RecipeRequest.@Nullable Target held, RecipeRequest.Target wanted, boolean reentrant) {
        if (held == null) {
            return false;
        }
        boolean same = held.kind() == wanted.kind() && held.permits() >= wanted.permits();
        return reentrant ? same || held.kind() == LockKind.EXCLUSIVE : same && held.kind() == LockKind.SHARED;
    }

    /** Returns why the request would wait for these locks; null if it would not. */
    @Nullable String conflict(FluxkeeperClient client, LockSpec wanted) {
        for (RecipeRequest.Target lock : wanted.parts()) {
            int permits = lock.permits();
            int limit = lock.permitsMax();
            for (Grant held : grantsOf(client)) {
                RecipeRequest.Target part = partAt(held, client, lock);
                permits += part == null || part.kind() == LockKind.SHARED && lock.kind() == LockKind.SHARED
                        ? 0
                        : part.permits();
                limit = part == null ? limit : Math.min(limit, part.permitsMax());
            }
            if (permits > limit) {
                return "the lock on " + lock.path()
                        + " is already held by the work that asks for it, which would wait for itself: "
                        + (wanted.isReentrant()
                                ? "a re-entry must not ask for more than one outer lock holds"
                                : "pass the fence on, or use LockSpec.reentrant()");
            }
        }
        return null;
    }

    @SuppressWarnings("ReferenceEquality")
    private Set<Grant> grantsOf(FluxkeeperClient client) {
        Set<Grant> grants = new LinkedHashSet<>();
        for (HeldLocks at = this; at != null; at = at.outer) {
            if (ClientInternals.recipeHost(at.grant.timer.client()) == ClientInternals.recipeHost(client)
                    && !at.grant.isReleased()) {
                grants.add(at.grant);
            }
        }
        return grants;
    }

    private static RecipeRequest.@Nullable Target partAt(
            Grant held, FluxkeeperClient client, RecipeRequest.Target wanted) {
        ZnodePath path = client.root().resolve(wanted.path());
        ZnodePath root = held.timer.client().root();
        return held.spec.parts().stream()
                .filter(part -> root.resolve(part.path()).equals(path))
                .findFirst()
                .orElse(null);
    }
}
