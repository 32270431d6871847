package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.client.recipe.support.ServiceStream;
import io.fluxkeeper.client.support.FeatureSupport;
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

/** Contends for a lock with one {@code lock} stream, and releases it with one write. */
final class ServiceLock implements LockAttempt, ServiceStream.Owner {
    private final LockSpec spec;
    private final FluxkeeperClient client;
    private final ZnodePath root;
    private final Listener listener;
    private final byte[] data;
    private final boolean noWait;
    private final ServiceStream stream;

    ServiceLock(LockSpec spec, LeaseTimer lease, boolean noWait, Listener listener) {
        this.noWait = noWait;
        this.spec = spec;
        this.client = lease.client();
        this.root = client.root();
        this.listener = listener;
        this.data = OwnerData.newFor(spec.holder());
        this.stream = new ServiceStream(lease, this);
    }

    @Override
    public void start(Context context) {
        stream.start(spec.parts().get(0).path(), data, context);
    }

    @Override
    public RecipeRequest request(@Nullable WriteStamp stamp, @Nullable SessionId session, @Nullable Zxid token) {
        List<RecipeRequest.Target> locks = root.isRoot()
                ? spec.parts()
                : spec.parts().stream().map(this::absolute).toList();
        return new RecipeRequest.Lock(
                locks, NullableBytes.of(stamp == null ? null : data), stamp, session, token, noWait && stamp != null);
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
        if (noWait && failure instanceof NotEmptyException) {
            listener.onWaiting(null);
        } else if (noWait && failure != null && FeatureSupport.isRejection(failure)) {
            TryLocks.of(client).markMissing();
            listener.onLost(null);
        } else {
            listener.onLost(failure == null ? null : ClientInternals.relativeError(client, failure));
        }
    }

    @Override
    public Mono<Void> release() {
        return stream.remove(token -> {
            List<Operation> unlocks = new ArrayList<>(spec.parts().size());
            spec.parts().forEach(lock -> unlocks.add(new RecipeOperation.Unlock(lock.path(), token)));
            return unlocks;
        });
    }
}
