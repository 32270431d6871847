package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.FluxkeeperClient;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** @deprecated Use {@link ServiceDirectory}, to which this class delegates. */
@Deprecated
public final class Services {
    private final FluxkeeperClient client;
    private final ServiceDirectory directory;

    private Services(FluxkeeperClient client, ServiceDirectory directory) {
        this.client = client;
        this.directory = directory;
    }

    public static Services of(FluxkeeperClient client, String base) {
        return new Services(client, ServiceDirectory.of(base));
    }

    public Services payloadsOf(String name) {
        return new Services(client, directory.payloadsOf(name));
    }

    public Mono<Membership> register(ServiceInstance instance) {
        return directory.register(client, instance);
    }

    public Flux<List<ServiceInstance>> instances(String service) {
        return directory.instances(client, service);
    }

    public ServicePicker picker(String service, Choice choice) {
        return directory.picker(client, service, choice);
    }
}
