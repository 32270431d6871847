package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.client.recipe.support.ServiceStream;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.WriteStamp;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** Gets claims from a {@code consume} stream. */
final class ServiceClaims extends ClaimSource implements ServiceStream.Owner {
    private final byte[] data;
    private final ServiceStream stream;

    ServiceClaims(ConsumerSpec spec, LeaseTimer lease, FluxSink<Claim> sink) {
        super(spec, lease, sink);
        this.data = OwnerData.newFor(spec.name());
        this.stream = new ServiceStream(lease, this);
    }

    @Override
    void start(Context context) {
        stream.start(spec.queue().consumers(), data, context);
    }

    @Override
    void request(int claims) {
        stream.request(claims);
    }

    @Override
    public RecipeRequest request(@Nullable WriteStamp stamp, @Nullable SessionId id, @Nullable Zxid token) {
        return new RecipeRequest.Consume(
                session.root().resolve(spec.queue().path()),
                stamp == null ? null : data,
                spec.untilEmpty(),
                idsOf(held()),
                stamp,
                id,
                token);
    }

    @Override
    public void onItem(RecipeItem item) {
        if (item instanceof RecipeItem.Claimed claimed) {
            Operation check = new RecipeOperation.Held(spec.queue().claims().child(claimed.element()), claimed.token());
            emit(new Claim(this, claimed, new Terms(List.of(check))));
        }
    }

    private record Terms(List<Operation> checks) implements Claim.Terms {
        @Override
        public Mono<List<Operation>> ending(RecipeOperation.Finish finish) {
            return Mono.just(List.of(finish));
        }
    }

    @Override
    public void onEnd(@Nullable Throwable failure) {
        if (failure instanceof NoNodeException) {
            held().forEach(Claim::revoke); // the queue was deleted, or restored from a backup
        }
        if (failure == null) {
            sink.complete();
        } else {
            sink.error(failure);
        }
    }

    @Override
    void stop(List<Claim> unused, List<Claim> inUse) {
        OwnZnodes.inBackground(stream.remove(
                token -> List.of(new RecipeOperation.Leave(spec.queue().path(), token, idsOf(inUse)))));
    }

    private static List<ClaimId> idsOf(List<Claim> claims) {
        return claims.stream().map(Claim::id).toList();
    }
}
