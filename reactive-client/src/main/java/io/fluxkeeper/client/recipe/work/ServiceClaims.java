package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.client.recipe.support.ServiceStream;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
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
                NullableBytes.of(stamp == null ? null : data),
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
        if (failure == null) {
            sink.complete();
            return;
        }
        Throwable relative = ClientInternals.relativeError(session, failure);
        if (relative instanceof NoNodeException gone) {
            // Either one claim was deleted, or the whole queue was deleted or restored from a backup.
            String claims = spec.queue().claims() + "/";
            String path = String.valueOf(gone.path());
            held().stream()
                    .filter(claim -> !path.startsWith(claims) || path.equals(claims + claim.name()))
                    .forEach(Claim::revoke);
        }
        sink.error(relative);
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
