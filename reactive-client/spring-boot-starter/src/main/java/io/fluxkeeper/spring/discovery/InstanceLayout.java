package io.fluxkeeper.spring.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Spring Cloud ZooKeeper's format for an instance: Curator's JSON, with the metadata in a {@code ZookeeperInstance}
 * payload.
 */
final class InstanceLayout {
    static final String STATUS = "instance_status";
    static final String UP = "UP";

    private static final String PAYLOAD_CLASS = "org.springframework.cloud.zookeeper.discovery.ZookeeperInstance";

    /**
     * The template from which Spring Cloud ZooKeeper builds an instance's URI. Elements at even indexes are variable
     * names, and the others are literal text.
     */
    private static final List<String> URI_PARTS = List.of("scheme", "://", "address", ":", "port");

    private InstanceLayout() {}

    static byte[] write(ServiceInstance instance, String id, String status, Instant registered) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("name", instance.getServiceId())
                .put("id", id)
                .put("address", instance.getHost())
                .put("port", instance.getPort())
                .put("sslPort", instance.isSecure() ? Integer.valueOf(instance.getPort()) : null)
                .put("registrationTimeUTC", registered.toEpochMilli())
                .put("serviceType", "DYNAMIC");
        ObjectNode metadata = json.putObject("payload")
                .put("@class", PAYLOAD_CLASS)
                .put("id", id)
                .put("name", instance.getServiceId())
                .putObject("metadata");
        instance.getMetadata().forEach(metadata::put);
        metadata.put(STATUS, status);
        ArrayNode parts = json.putObject("uriSpec").putArray("parts");
        for (int i = 0; i < URI_PARTS.size(); i++) {
            parts.addObject().put("value", URI_PARTS.get(i)).put("variable", i % 2 == 0);
        }
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Converts a Curator instance to Spring Cloud's type; null if the instance is disabled, is not {@code UP}, or has
     * no port.
     */
    static @Nullable ServiceInstance read(io.fluxkeeper.client.recipe.member.ServiceInstance found) {
        Map<String, String> metadata = new LinkedHashMap<>();
        JsonNode payload = found.payload();
        if (payload != null) {
            payload.path("metadata")
                    .properties()
                    .forEach(entry ->
                            metadata.put(entry.getKey(), entry.getValue().asText()));
        }
        boolean secure = found.sslPort() != null;
        Integer port = secure ? found.sslPort() : found.port();
        if (port == null
                || Objects.equals(found.enabled(), false)
                || !metadata.getOrDefault(STATUS, UP).equalsIgnoreCase(UP)) {
            return null;
        }
        return new DefaultServiceInstance(found.id(), found.name(), found.address(), port, secure, metadata);
    }
}
