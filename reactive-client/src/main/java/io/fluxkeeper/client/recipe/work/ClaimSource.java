package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.ServiceStream;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.WriteStamp;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** One registration of a consumer, in one session: a {@code consume} stream that claims an element for each unit of demand. Thread-safe. */
final class ClaimSource implements ServiceStream.Owner {
    final ConsumerSpec spec;
    final LeaseTimer lease;
    final FluxkeeperClient session;
    private final FluxSink<Claim> sink;
    private final byte[] data;
    private final ServiceStream stream;

    // Guarded by this object's monitor. A cancellation can drop an emitted claim, so both stages are tracked.
    private final Set<Claim> emitted = new LinkedHashSet<>();
    private final Set<Claim> begun = new LinkedHashSet<>();
    private boolean closed;

    private ClaimSource(ConsumerSpec spec, LeaseTimer lease, FluxSink<Claim> sink) {
        this.spec = spec;
        this.lease = lease;
        this.session = lease.client();
        this.sink = sink;
        this.data = OwnerData.newFor(spec.name());
        this.stream = new ServiceStream(lease, this);
    }

    /** Streams the claims of a consumer, across sessions and outages. The demand must be bounded. */
    static Flux<Claim> claims(FluxkeeperClient client, ConsumerSpec spec) {
        return RetryPolicy.acrossSessions(client, spec, (session, id) -> Mono.just(LeaseTimer.of(session, id, null)))
                .flatMapMany(lease -> inSession(lease, spec))
                .retryWhen(Retries.of(spec).modifyErrorFilter(passes -> passes.or(Claim.Lost.class::isInstance)));
    }

    private static Flux<Claim> inSession(LeaseTimer lease, ConsumerSpec spec) {
        return Flux.<Claim>create(sink -> new ClaimSource(spec, lease, sink).open())
                .onErrorMap(SessionExpiredException.class, expired -> new Claim.Lost());
    }

    private void open() {
        sink.onRequest(claims -> stream.request(Math.toIntExact(claims)));
        sink.onDispose(this::close);
        stream.start(spec.queue().consumers(), data, Context.of(sink.contextView()));
    }

    private void emit(Claim claim) {
        synchronized (this) {
            if (closed) {
                return;
            }
            emitted.add(claim);
        }
        sink.next(claim);
    }

    synchronized boolean begin(Claim claim) {
        return emitted.remove(claim) && begun.add(claim);
    }

    synchronized void ended(Claim claim) {
        begun.remove(claim);
    }

    private synchronized List<Claim> held() {
        return Stream.concat(emitted.stream(), begun.stream()).toList();
    }

    /** Removes the registration, and releases every claim except those that are in use. */
    private void close() {
        List<Claim> inUse;
        synchronized (this) {
            closed = true;
            inUse = List.copyOf(begun);
            emitted.clear();
        }
        OwnZnodes.inBackground(stream.remove(
                token -> List.of(new RecipeOperation.Leave(spec.queue().path(), token, idsOf(inUse)))));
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
            emit(new Claim(this, claimed));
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

    private static List<ClaimId> idsOf(List<Claim> claims) {
        return claims.stream().map(Claim::id).toList();
    }
}
