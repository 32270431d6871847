package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.support.Fallback;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.RecipeOperation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * One registration of a consumer, in one session: claims an element for each unit of demand. {@link ServiceClaims} and
 * its fallback {@link AssembledClaims} differ only below this class. Thread-safe.
 */
abstract class ClaimSource {
    final ConsumerSpec spec;
    final LeaseTimer lease;
    final FluxkeeperClient session;
    final FluxSink<Claim> sink;

    // Guarded by this object's monitor. A cancellation can drop an emitted claim, so both stages are tracked.
    private final Set<Claim> emitted = new LinkedHashSet<>();
    private final Set<Claim> begun = new LinkedHashSet<>();
    private boolean closed;

    ClaimSource(ConsumerSpec spec, LeaseTimer lease, FluxSink<Claim> sink) {
        this.spec = spec;
        this.lease = lease;
        this.session = lease.client();
        this.sink = sink;
    }

    /** Streams the claims of a consumer, across sessions and outages. The demand must be bounded. */
    static Flux<Claim> claims(FluxkeeperClient client, ConsumerSpec spec) {
        return RetryPolicy.acrossSessions(client, spec, (session, id) -> Mono.just(LeaseTimer.of(session, id, null)))
                .flatMapMany(lease -> inSession(lease, spec))
                .retryWhen(Retries.of(spec).modifyErrorFilter(passes -> passes.or(Claim.Lost.class::isInstance)));
    }

    private static Flux<Claim> inSession(LeaseTimer lease, ConsumerSpec spec) {
        FluxkeeperClient client = lease.client();
        Mono<?> probe = client.raw()
                .multi(List.of(new RecipeOperation.Leave(spec.queue().path(), Zxid.ZERO, List.of())));

        Flux<Claim> assembled = Flux.create(sink -> new AssembledClaims(
                        spec,
                        lease,
                        sink,
                        Fallback.isNeeded(client) ? Fallback.awaitUpgrade(client, probe) : Mono.never())
                .open());
        Flux<Claim> served = Flux.create(sink -> new ServiceClaims(spec, lease, sink).open());

        return (Fallback.isNeeded(client)
                        ? assembled
                        : served.onErrorResume(Fallback.features(client)::fallsBackAfter, rejected -> assembled))
                .onErrorMap(SessionExpiredException.class, expired -> new Claim.Lost());
    }

    final void open() {
        sink.onRequest(claims -> request(Math.toIntExact(claims)));
        sink.onDispose(this::close);
        start(Context.of(sink.contextView()));
    }

    abstract void start(Context context);

    abstract void request(int claims);

    /** Removes the registration, and releases every claim except those that are in use. */
    abstract void stop(List<Claim> unused, List<Claim> inUse);

    /** Returns false if this source is closed. */
    final boolean emit(Claim claim) {
        synchronized (this) {
            if (closed) {
                return false;
            }
            emitted.add(claim);
        }
        sink.next(claim);
        return true;
    }

    final synchronized boolean begin(Claim claim) {
        return emitted.remove(claim) && begun.add(claim);
    }

    final synchronized void ended(Claim claim) {
        begun.remove(claim);
    }

    final synchronized List<Claim> held() {
        return Stream.concat(emitted.stream(), begun.stream()).toList();
    }

    private void close() {
        List<Claim> unused;
        List<Claim> inUse;
        synchronized (this) {
            closed = true;
            unused = List.copyOf(emitted);
            inUse = List.copyOf(begun);
            emitted.clear();
        }
        stop(unused, inUse);
    }
}
