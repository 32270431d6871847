package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;

/**
 * How the application reaches the ensemble.
 *
 * @param enabled Whether to use Fluxkeeper at all.
 * @param addresses Peers of the ensemble, each as HOST:PORT.
 * @param root Znode that all paths of this application are relative to.
 * @param sessionTimeout How long leadership and registration survive without contact to the ensemble.
 * @param connectTimeout Time for one peer to accept the connection.
 * @param requestTimeout Time for a call, including all retries.
 * @param shutdownTimeout How long each step of a shutdown waits for the ensemble, or for interrupted work.
 * @param username Name to authenticate with.
 * @param password Password or token of that name.
 * @param authScheme Scheme of the name: "user" for a user of the ensemble, or "digest".
 */
@ConfigurationProperties(FluxkeeperProperties.PREFIX)
public record FluxkeeperProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("127.0.0.1:7400") List<String> addresses,
        @DefaultValue("/") String root,
        @DefaultValue("10s") Duration sessionTimeout,
        @DefaultValue("3s") Duration connectTimeout,
        @DefaultValue("30s") Duration requestTimeout,
        @DefaultValue("5s") Duration shutdownTimeout,
        @Nullable String username,
        @Nullable String password,
        @DefaultValue("user") String authScheme,
        @DefaultValue Tls tls) {
    public static final String PREFIX = "fluxkeeper";

    public FluxkeeperProperties {
        if (StringUtils.hasLength(username) != StringUtils.hasLength(password)) {
            throw new IllegalArgumentException("set both fluxkeeper.username and fluxkeeper.password, or neither");
        }
        if (shutdownTimeout.isNegative()) {
            throw new IllegalArgumentException("fluxkeeper.shutdown-timeout is 0 or more, not " + shutdownTimeout);
        }
    }

    /**
     * Encrypted connections.
     *
     * @param enabled Whether to connect by TLS. By default, it is on if any other TLS property is set.
     * @param ca PEM file of the authorities that the peers' certificates come from. By default, those that Java trusts.
     * @param certificate PEM file with the client's own certificate.
     * @param key PEM file with the private key of that certificate.
     * @param serverName Name in the peers' certificates, if the client reaches them by another.
     */
    public record Tls(
            @Nullable Boolean enabled,
            @Nullable String ca,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String serverName) {
        public Tls {
            if ((certificate == null) != (key == null)) {
                throw new IllegalArgumentException(
                        "set both fluxkeeper.tls.certificate and fluxkeeper.tls.key, or neither");
            }
        }

        private boolean wanted() {
            return enabled != null ? enabled : ca != null || certificate != null || serverName != null;
        }

        private void applyTo(FluxkeeperClientBuilder builder) {
            builder.tls(ca == null ? null : Path.of(ca));
            if (certificate != null && key != null) {
                builder.certificate(Path.of(certificate), Path.of(key));
            }
            if (serverName != null) {
                builder.tlsServerName(serverName);
            }
        }
    }

    /**
     * A new builder with these properties.
     *
     * @throws IllegalArgumentException that says what is wrong with an address or the root
     */
    public FluxkeeperClientBuilder clientBuilder() {
        FluxkeeperClientBuilder builder = FluxkeeperClient.builder()
                .addresses(addresses.toArray(String[]::new))
                .root(root)
                .sessionTimeout(sessionTimeout)
                .connectTimeout(connectTimeout)
                .requestTimeout(requestTimeout);
        if (StringUtils.hasLength(username)) {
            builder.authenticate(authScheme, username + ":" + password);
        }
        if (tls.wanted()) {
            tls.applyTo(builder);
        }
        return builder;
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "Fluxkeeper at " + String.join(",", addresses);
    }
}
