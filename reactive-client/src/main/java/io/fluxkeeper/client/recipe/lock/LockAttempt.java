package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.client.recipe.support.ServiceStream;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** One place in the wait queues of a lock, in one session. It takes one {@code lock} stream, and one write to release. */
final class LockAttempt implements ServiceStream.Owner {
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

    private final LockSpec spec;
    private final FluxkeeperClient client;
    private final ZnodePath root;
    private final Listener listener;
    private final byte[] data;
    private final ServiceStream stream;

    LockAttempt(LockSpec spec, LeaseTimer lease, Listener listener) {
        this.spec = spec;
        this.client = lease.client();
        this.root = client.root();
        this.listener = listener;
        this.data = OwnerData.newFor(spec.holder());
        this.stream = new ServiceStream(lease, this);
    }

    void start(Context context) {
        stream.start(spec.parts().get(0).path(), data, context);
    }

    @Override
    public RecipeRequest request(@Nullable WriteStamp stamp, @Nullable SessionId session, @Nullable Zxid token) {
        List<RecipeRequest.Target> locks = root.isRoot()
                ? spec.parts()
                : spec.parts().stream().map(this::absolute).toList();
        return new RecipeRequest.Lock(
                locks,
                NullableBytes.of(stamp == null ? null : data),
                stamp,
                session,
                token,
                spec.isTryLock() && stamp != null);
    }

    private RecipeRequest.Target absolute(RecipeRequest.Target lock) {
        return new RecipeRequest.Target(root.resolve(lock.path()), lock.kind(), lock.permits(), lock.permitsMax());
    }

    private ZnodePath relative(ZnodePath node) {
        return ZnodePath.of(node.value().substring(root.value().length()));
    }

    @Override
    public void onItem(RecipeItem item) {
        if (item instanceof RecipeItem.Granted granted) {
            listener.onGranted(
                    granted.token(),
                    root.isRoot()
                            ? granted.nodes()
                            : granted.nodes().stream().map(this::relative).toList());
        } else if (item instanceof RecipeItem.Queued) {
            listener.onWaiting(null);
        } else {
            listener.onLost(null);
        }
    }

    @Override
    public void onDelayed(Throwable failure) {
        listener.onWaiting(failure);
    }

    @Override
    public void onEnd(@Nullable Throwable failure) {
        if (spec.isTryLock() && failure instanceof NotEmptyException) {
            listener.onWaiting(null);
        } else {
            listener.onLost(failure == null ? null : ClientInternals.relativeError(client, failure));
        }
    }

    /** Removes the lock nodes, even if they are still being created. Call and subscribe once, and do not cancel. */
    Mono<Void> release() {
        return stream.remove(token -> {
            List<Operation> unlocks = new ArrayList<>(spec.parts().size());
            spec.parts().forEach(lock -> unlocks.add(new RecipeOperation.Unlock(lock.path(), token)));
            return unlocks;
        });
    }
}
