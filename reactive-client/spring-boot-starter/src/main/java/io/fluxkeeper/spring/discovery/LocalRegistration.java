package io.fluxkeeper.spring.discovery;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.core.env.Environment;

/** The advertised address and metadata of this instance. */
final class LocalRegistration implements Registration {
    private static final Set<String> ANY_ADDRESS = Set.of("", "0.0.0.0", "::");

    private final DiscoveryProperties properties;
    private final Environment environment;
    private final String service;
    private final String id;
    private final Map<String, String> metadata;

    LocalRegistration(DiscoveryProperties properties, Environment environment) {
        this.properties = properties;
        this.environment = environment;
        service = environment.getProperty("spring.application.name", "application");
        id = Objects.requireNonNullElse(
                properties.instanceId(), UUID.randomUUID().toString());
        metadata = new LinkedHashMap<>(properties.metadata());
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public String getInstanceId() {
        return id;
    }

    @Override
    public String getHost() {
        return Optional.ofNullable(properties.instanceHost())
                .filter(host -> !host.isBlank())
                .orElseGet(() -> {
                    String bound = environment.getProperty("server.address", "");
                    return ANY_ADDRESS.contains(bound)
                            ? environment.getRequiredProperty("spring.cloud.client.ip-address")
                            : bound;
                });
    }

    /**
     * Returns the configured port if there is one. Otherwise returns the web server's port, which is 0 until the server
     * is listening.
     */
    @Override
    public int getPort() {
        return Objects.requireNonNullElse(
                properties.instancePort(), environment.getProperty("local.server.port", Integer.class, 0));
    }

    @Override
    public boolean isSecure() {
        boolean hasKey = Stream.of("bundle", "key-store", "certificate")
                .anyMatch(key -> environment.containsProperty("server.ssl." + key));
        return Objects.requireNonNullElse(
                properties.secure(), environment.getProperty("server.ssl.enabled", Boolean.class, hasKey));
    }

    @Override
    public URI getUri() {
        return new DefaultServiceInstance(id, service, getHost(), getPort(), isSecure()).getUri();
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }
}
