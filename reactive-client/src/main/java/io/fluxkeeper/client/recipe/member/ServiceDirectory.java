package io.fluxkeeper.client.recipe.member;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.Arguments;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Service discovery, compatible with Curator's {@code ServiceDiscovery}: the base path has one znode per service, which
 * has one JSON znode per instance.
 */
public final class ServiceDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceDirectory.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The JSON field from which Curator reads a payload's class. */
    private static final String CLASS = "@class";

    private final ZnodePath base;

    /** The payload class that Curator clients expect; null if no Curator client reads these services. */
    private final @Nullable String payloadClass;

    private ServiceDirectory(ZnodePath base, @Nullable String payloadClass) {

        this.base = base;
        this.payloadClass = payloadClass;
    }

    /** @throws IllegalArgumentException if the path is invalid */
    public static ServiceDirectory of(String path) {
        return new ServiceDirectory(ZnodePath.of(path), null);
    }

    /**
     * Sets the payload class for services that other programs read with Curator. Curator expects one payload class, and
     * a single instance with a different payload makes {@code queryForInstances} fail for the whole service. The
     * returned directory therefore registers an instance only if its payload is null or of the given class.
     *
     * @param name the class passed to {@code ServiceDiscoveryBuilder.builder(…)}, such as {@code com.example.Details}
     */
    public ServiceDirectory payloadsOf(String name) {
        return new ServiceDirectory(base, name);
    }

    /**
     * Registers an instance until {@link Membership#leave} is called or the client is closed, like {@link Group#join}.
     */
    public Mono<Membership> register(FluxkeeperClient client, ServiceInstance instance) {
        return Mono.from(Arguments.checked(
                () -> Group.of(pathOf(instance.name())).join(client, instance.id(), toJson(forCurator(instance)))));
    }

    /** Streams the instances of a service: the current list, then every change. Unparsable znodes are skipped. */
    public Flux<List<ServiceInstance>> instances(FluxkeeperClient client, String service) {
        // Parsing every instance after each change would stall the event loop in a large service. A member keeps its
        // data array until
        // it changes, and arrays are compared by identity.
        return Flux.defer(() -> {
            Map<Object, Optional<ServiceInstance>> parsed = new WeakHashMap<>();
            return Group.of(pathOf(service))
                    .members(client)
                    .map(members -> members.stream()
                            .map(member -> parsed.computeIfAbsent(
                                    member.data(), data -> Optional.ofNullable(instanceOf(service, member))))
                            .filter(Optional::isPresent)
                            .map(Optional::get)
                            .toList());
        });
    }

    /** Returns a load balancer over the instances of a service. Dispose of it when done. */
    public ServicePicker picker(FluxkeeperClient client, String service, Choice choice) {
        return new ServicePicker(choice, ClientInternals.access(client), instances(client, service));
    }

    private String pathOf(String service) {
        return base.child(service).value();
    }

    private ServiceInstance forCurator(ServiceInstance instance) {
        JsonNode payload = instance.payload();
        if (payloadClass == null || payload == null || payload.isNull()) {
            return instance;
        }
        JsonNode written = payload.path(CLASS);
        if (!payload.isObject() || !written.isMissingNode() && !written.asText().equals(payloadClass)) {
            throw new IllegalArgumentException("the payload of " + instance.id() + " must be null or an instance of "
                    + payloadClass + ", not " + payload);
        }
        ObjectNode ofClass = JSON.createObjectNode().put(CLASS, payloadClass);
        ofClass.setAll((ObjectNode) payload);
        return new ServiceInstance(
                instance.name(),
                instance.id(),
                instance.address(),
                instance.port(),
                instance.sslPort(),
                ofClass,
                instance.enabled());
    }

    private static byte[] toJson(ServiceInstance instance) {
        try {
            return JSON.writeValueAsBytes(instance);
        } catch (JsonProcessingException unexpected) {
            throw new IllegalArgumentException("the service instance cannot be serialized as JSON", unexpected);
        }
    }

    private @Nullable ServiceInstance instanceOf(String service, Member member) {
        byte[] data = member.data();
        try {
            return data == null ? null : JSON.readValue(data, ServiceInstance.class);
        } catch (IOException unreadable) {
            LOG.debug("{}/{} is not a valid service instance", pathOf(service), member.name(), unreadable);
            return null;
        }
    }

    @Override
    public String toString() {
        return base.value();
    }
}
