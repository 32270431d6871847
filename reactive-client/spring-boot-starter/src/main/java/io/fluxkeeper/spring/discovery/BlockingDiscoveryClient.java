package io.fluxkeeper.spring.discovery;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Adapts the reactive discovery client for blocking callers, such as a load-balanced {@code RestClient}. */
record BlockingDiscoveryClient(FluxkeeperReactiveDiscoveryClient reactive) implements DiscoveryClient {
    @Override
    public String description() {
        return reactive.description();
    }

    @Override
    public List<ServiceInstance> getInstances(String service) {
        return reactive.getInstances(service).collectList().blockOptional().orElseThrow();
    }

    @Override
    public List<String> getServices() {
        return reactive.getServices().collectList().blockOptional().orElseThrow();
    }
}
