package io.fluxkeeper.spring.discovery;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * Discovers the available instances of services. The first lookup of a service starts a watch that caches its
 * instances. Later lookups read that cache, so they send no request and still return the last known instances during an
 * outage. They fail while the client's access is refused.
 */
public final class FluxkeeperReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    /** The maximum number of watched services. Further services are read from the ensemble on each lookup. */
    private static final int FOLLOWED_MAX = 100;

    /** A service is no longer watched after this long without a lookup. */
    private static final Duration IDLE_MAX = Duration.ofHours(1);

    private final FluxkeeperClient client;
    private final DiscoveryProperties properties;
    private final Map<String, Flux<List<ServiceInstance>>> followed = new ConcurrentHashMap<>();
    private final Sinks.Many<String> cacheUpdates = Sinks.many().multicast().directBestEffort();

    FluxkeeperReactiveDiscoveryClient(FluxkeeperClient client, DiscoveryProperties properties) {
        this.client = client;
        this.properties = properties;
    }

    @Override
    public String description() {
        return "Fluxkeeper";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String service) {
        Mono<List<ServiceInstance>> current = Mono.firstWithSignal(
                ClientInternals.access(client).loss(),
                Flux.defer(() -> lists(service)).next());
        return properties.inTime(current).flatMapIterable(instances -> instances);
    }

    private Flux<List<ServiceInstance>> lists(String service) {
        if (followed.size() >= FOLLOWED_MAX && !followed.containsKey(service)) {
            return observe(service);
        }
        return followed.computeIfAbsent(
                service,
                name -> observe(name)
                        .concatMap(list ->
                                Mono.just(list).concatWith(Mono.fromRunnable(() -> cacheUpdates.tryEmitNext(name))))
                        .doFinally(end -> followed.remove(name))
                        .replay(1)
                        .refCount(1, IDLE_MAX));
    }

    private Flux<List<ServiceInstance>> observe(String service) {
        return ServiceDirectory.of(properties.path())
                .instances(client, service)
                .map(all -> all.stream()
                        .map(InstanceLayout::read)
                        .filter(Objects::nonNull)
                        .toList());
    }

    @Override
    public Flux<String> getServices() {
        Flux<String> names = client.at(properties.path()).childNames().onErrorComplete(NoNodeException.class);
        return properties
                .inTime(names.collectList())
                .publishOn(Schedulers.boundedElastic()) // keeps the gateway's route building off the event loop
                .flatMapIterable(all -> all);
    }

    /**
     * Emits whenever a lookup may have a new result: when any registration changes, and again when a service's cache is
     * updated. The second signal is needed because each cache uses a separate watch, which may see the change later.
     */
    Flux<Object> changes() {
        Flux<TreeEvent> registrations = RetryPolicy.observe(
                        client, ObserveSpec.subtree(properties.path()).downTo(2))
                .retryWhen(RetryPolicy.untilPermitted("the list of services"))
                .filter(event -> event.position() != null);
        return Flux.merge(cacheUpdates.asFlux(), registrations);
    }
}
