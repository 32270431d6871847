package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** One place in the wait queues of a lock, in one session. {@link ServiceLock} and its fallback {@link AssembledLock} differ only below this interface. */
interface LockAttempt {
    /** Signals may still arrive after {@link #release}. */
    interface Listener {
        /** @param cause why the service has not responded; null if another contender holds the lock */
        void onWaiting(@Nullable Throwable cause);

        void onGranted(Zxid token, List<ZnodePath> nodes);

        /**
         * The attempt is over, whether or not the lock was granted.
         *
         * @param failure null if a lock node is gone
         */
        void onLost(@Nullable Throwable failure);
    }

    void start(Context context);

    /** Removes the lock nodes, even if they are still being created. Call and subscribe once, and do not cancel. */
    Mono<Void> release();
}
