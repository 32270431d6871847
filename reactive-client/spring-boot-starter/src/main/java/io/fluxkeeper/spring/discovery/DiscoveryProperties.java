package io.fluxkeeper.spring.discovery;

import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;
import reactor.core.publisher.Mono;

/**
 * How services are found, and how this instance is registered.
 *
 * @param enabled Whether Spring Cloud finds services through Fluxkeeper.
 * @param path Znode below which the services are.
 * @param timeout How long a look-up that is not cached, or a change of status, waits for the ensemble.
 * @param register Whether to register this instance once its web server listens.
 * @param instanceId Id of this instance. By default, a random one.
 * @param instanceHost Host that others call. By default, server.address, or else the IP address that Spring Cloud finds.
 * @param instancePort Port that others call. By default, that of the web server.
 * @param secure Whether others call by HTTPS. By default, whether the web server has server.ssl.
 * @param metadata What else others learn about this instance.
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
        @DefaultValue Map<String, String> metadata) {
    private static final int PORT_MAX = 65_535;

    public DiscoveryProperties {
        path = ZnodePath.of(path).value();
        Assert.isTrue(
                timeout.compareTo(Duration.ZERO) > 0, "fluxkeeper.discovery.timeout is more than 0, not " + timeout);
        Assert.isTrue(
                instancePort == null || instancePort > 0 && instancePort <= PORT_MAX,
                "fluxkeeper.discovery.instance-port is 1 to " + PORT_MAX + ", not " + instancePort);
    }

    /** The same call, which fails after the timeout. */
    <T> Mono<T> inTime(Mono<T> call) {
        return call.timeout(
                timeout,
                Mono.error(() -> new NotReachableException(
                        "Fluxkeeper has not answered within " + timeout.toMillis()
                                + " ms (fluxkeeper.discovery.timeout)",
                        null)));
    }
}
