package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A service registry below one path, in Curator's layout, with the guarantees of {@link Services}. Immutable. */
public final class ServiceDirectory {
    private final ZnodePath base;
    private final @Nullable String payloadClass;

    private ServiceDirectory(ZnodePath base, @Nullable String payloadClass) {
        this.base = base;
        this.payloadClass = payloadClass;
    }

    /** @throws IllegalArgumentException if the path is invalid */
    public static ServiceDirectory of(String path) {
        return new ServiceDirectory(ZnodePath.of(path), null);
    }

    /** Sets the payload class for services that other programs read with Curator; see {@link Services#payloadsOf}. */
    public ServiceDirectory payloadsOf(String className) {
        return new ServiceDirectory(base, className);
    }

    /** Registers an instance until {@link Membership#leave} is called or the client is closed. */
    public Mono<Membership> register(FluxkeeperClient client, ServiceInstance instance) {
        return services(client).register(instance);
    }

    /** Streams the instances of a service: the current list, then every change. */
    public Flux<List<ServiceInstance>> instances(FluxkeeperClient client, String service) {
        return services(client).instances(service);
    }

    /** Returns a load balancer over the instances of a service. Dispose of it when done. */
    public ServicePicker picker(FluxkeeperClient client, String service, Choice choice) {
        return services(client).picker(service, choice);
    }

    private Services services(FluxkeeperClient client) {
        Services services = Services.of(client, base.value());
        return payloadClass == null ? services : services.payloadsOf(payloadClass);
    }

    @Override
    public String toString() {
        return base.value();
    }
}
