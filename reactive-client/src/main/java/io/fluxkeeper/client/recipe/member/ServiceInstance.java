package io.fluxkeeper.client.recipe.member;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * An instance of a service. The field names match Curator's service discovery.
 *
 * @param name the service's name
 * @param id the instance's id, unique within the service
 * @param port null for none
 * @param sslPort null for none
 * @param payload additional metadata for callers, or null. If Curator reads it too, see
 *     {@link ServiceDirectory#payloadsOf}
 * @param enabled whether the instance should receive calls
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ServiceInstance(
        @JsonProperty("name") String name,
        @JsonProperty("id") String id,
        @JsonProperty("address") String address,
        @JsonProperty("port") @Nullable Integer port,
        @JsonProperty("sslPort") @Nullable Integer sslPort,
        @JsonProperty("payload") @Nullable JsonNode payload,
        @JsonProperty("enabled") @Nullable Boolean enabled) {
    public ServiceInstance {
        if (name == null || id == null || address == null) {
            throw new IllegalArgumentException("a service instance must have a name, an id and an address");
        }
        enabled = enabled == null || enabled; // older registrations lack this field and count as enabled
    }

    /** Creates an enabled instance without a payload. */
    public static ServiceInstance of(String name, String id, String address, int port) {
        return new ServiceInstance(name, id, address, port, null, null, true);
    }
}
