package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.support.ClientAccess;
import io.fluxkeeper.client.support.RandomSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.core.publisher.Sinks;

/** A client-side load balancer over the instances of a service, which it tracks until it is disposed. Thread-safe. */
public final class ServicePicker implements Disposable {
    private final Choice choice;

    /** The latest instances, or the error that prevents reading them. */
    private final Sinks.Many<Signal<List<ServiceInstance>>> instances =
            Sinks.many().replay().latest();

    private final ClientAccess access;
    private final Sinks.One<ServiceInstance> disposal = Sinks.one();
    private final Disposable following;
    private final AtomicInteger turn = new AtomicInteger();

    /** The number of in-flight calls by instance id. Idle instances have no entry. */
    private final Map<String, Integer> load = new ConcurrentHashMap<>();

    ServicePicker(Choice choice, ClientAccess access, Flux<List<ServiceInstance>> source) {
        this.access = access;
        this.choice = choice;
        this.following = source.map(Signal::next)
                .doOnError(failure -> instances.tryEmitNext(Signal.error(failure)))
                .retryWhen(RetryPolicy.untilPermitted("a service picker"))
                .subscribe(instances::tryEmitNext, instances::tryEmitError, instances::tryEmitComplete);
    }

    /**
     * Picks an instance. If no instance is available, waits indefinitely, so the caller should apply a {@code timeout}.
     * Fails while the client may not read the service, after the client has ended, and once this picker is disposed.
     */
    public Mono<ServiceInstance> pick() {
        return Mono.firstWithSignal(disposal.asMono(), access.loss(), pickAvailable());
    }

    private Mono<ServiceInstance> pickAvailable() {
        return instances
                .asFlux()
                .<List<ServiceInstance>>dematerialize()
                .map(present ->
                        present.stream().filter(ServiceInstance::enabled).toList())
                .filter(available -> !available.isEmpty())
                .next()
                .map(this::pickOf);
    }

    /** Calls an instance, and counts the call towards its load until the call ends or is cancelled. */
    public <T> Flux<T> call(Function<ServiceInstance, ? extends Publisher<? extends T>> call) {
        return pick().flatMapMany(instance -> Flux.using(
                () -> load.merge(instance.id(), 1, Integer::sum),
                counted -> call.apply(instance),
                counted -> load.computeIfPresent(instance.id(), (id, calls) -> calls == 1 ? null : calls - 1)));
    }

    private ServiceInstance pickOf(List<ServiceInstance> available) {
        int next = choice == Choice.RANDOM
                ? RandomSource.current().nextInt(available.size())
                : Math.floorMod(turn.getAndIncrement(), available.size());
        if (choice != Choice.LEAST_LOADED) {
            return available.get(next);
        }
        return IntStream.range(next, next + available.size())
                .mapToObj(i -> available.get(i % available.size()))
                .min(Comparator.comparingInt(instance -> load.getOrDefault(instance.id(), 0)))
                .orElseThrow();
    }

    @Override
    public void dispose() {
        following.dispose();
        disposal.tryEmitError(new IllegalStateException(
                "the service picker is disposed, so its instances are not up to date. Create another picker"));
    }

    @Override
    public boolean isDisposed() {
        return following.isDisposed();
    }
}
