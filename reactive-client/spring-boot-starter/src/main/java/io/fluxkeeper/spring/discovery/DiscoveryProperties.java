package io.fluxkeeper.spring.discovery;

import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;
import reactor.core.publisher.Mono;

/**
 * Settings for service discovery and for registering this instance.
 *
 * @param enabled Whether Spring Cloud discovers services through Fluxkeeper.
 * @param path Parent znode of the services.
 * @param timeout How long an uncached lookup or a status change waits for the ensemble.
 * @param register Whether to register this instance once its web server is listening.
 * @param instanceId Id of this instance. Defaults to a random id.
 * @param instanceHost Host to advertise. Defaults to server.address, or else the IP address that Spring Cloud detects.
 * @param instancePort Port to advertise. Defaults to the web server's port.
 * @param secure Whether to advertise HTTPS. Defaults to true if server.ssl is configured.
 * @param metadata Additional metadata to publish for this instance.
 * @param shutdownDelay How long this instance keeps serving after it has deregistered, so that callers can notice.
 */
@ConfigurationProperties("fluxkeeper.discovery")
public record DiscoveryProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("/services") String path,
        @DefaultValue("5s") Duration timeout,
        @DefaultValue("true") boolean register,
        @Nullable String instanceId,
        @Nullable String instanceHost,
        @Nullable Integer instancePort,
        @Nullable Boolean secure,
        @DefaultValue Map<String, String> metadata,
        @DefaultValue("1s") Duration shutdownDelay) {
    private static final int PORT_MAX = 65_535;

    public DiscoveryProperties(
            boolean enabled,
            String path,
            Duration timeout,
            boolean register,
            @Nullable String instanceId,
            @Nullable String instanceHost,
            @Nullable Integer instancePort,
            @Nullable Boolean secure,
            Map<String, String> metadata) {
        this(
                enabled,
                path,
                timeout,
                register,
                instanceId,
                instanceHost,
                instancePort,
                secure,
                metadata,
                Duration.ofSeconds(1));
    }

    @ConstructorBinding
    public DiscoveryProperties {
        Assert.isTrue(
                !shutdownDelay.isNegative(),
                "fluxkeeper.discovery.shutdown-delay must be 0 or more, not " + shutdownDelay);
        path = ZnodePath.of(path).value();
        Assert.isTrue(
                timeout.compareTo(Duration.ZERO) > 0,
                "fluxkeeper.discovery.timeout must be more than 0, not " + timeout);
        Assert.isTrue(
                instancePort == null || instancePort > 0 && instancePort <= PORT_MAX,
                "fluxkeeper.discovery.instance-port must be 1 to " + PORT_MAX + ", not " + instancePort);
    }

    /** Applies the discovery timeout to the call. */
    <T> Mono<T> inTime(Mono<T> call) {
        return call.timeout(
                timeout,
                Mono.error(() -> new NotReachableException(
                        "Fluxkeeper has not answered within " + timeout.toMillis()
                                + " ms (fluxkeeper.discovery.timeout)",
                        null)));
    }
}
