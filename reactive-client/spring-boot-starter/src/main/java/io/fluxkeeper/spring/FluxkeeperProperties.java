package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.core.binary.TextFileDecoder;
import io.fluxkeeper.link.file.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;

/**
 * Connection settings for the ensemble.
 *
 * @param enabled Whether to enable Fluxkeeper.
 * @param addresses Peers of the ensemble, each as HOST:PORT.
 * @param root Znode that all paths of this application are relative to.
 * @param sessionTimeout How long leadership and registration survive without contact with the ensemble.
 * @param connectTimeout Timeout for connecting to one peer.
 * @param requestTimeout Timeout for a call, including all retries.
 * @param shutdownTimeout How long each shutdown step waits for the ensemble or for interrupted work.
 * @param username User name to authenticate with.
 * @param password Password or token to authenticate with.
 * @param authScheme Authentication scheme: "user" for a user of the ensemble, or "digest".
 * @param passwordFile File whose first line is the password or token, instead of "password". It is read again for each connection.
 * @param token Token that "fluxkeeper users token" prints for an ensemble with a secret. It needs no user name and no TLS settings.
 * @param tokenFile File with the token, instead of "token". It is read again for each connection.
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
        @DefaultValue Tls tls,
        @Nullable String passwordFile,
        @Nullable String token,
        @Nullable String tokenFile) {
    public static final String PREFIX = "fluxkeeper";

    @ConstructorBinding
    public FluxkeeperProperties {
        if (StringUtils.hasLength(password) && StringUtils.hasLength(passwordFile)) {
            throw new IllegalArgumentException("set fluxkeeper.password or fluxkeeper.password-file, but not both");
        }
        if (StringUtils.hasLength(username)
                != (StringUtils.hasLength(password) || StringUtils.hasLength(passwordFile))) {
            throw new IllegalArgumentException("set both fluxkeeper.username and fluxkeeper.password, or neither");
        }
        if (StringUtils.hasLength(token) && StringUtils.hasLength(tokenFile)) {
            throw new IllegalArgumentException("set fluxkeeper.token or fluxkeeper.token-file, but not both");
        }
        if (shutdownTimeout.isNegative()) {
            throw new IllegalArgumentException("fluxkeeper.shutdown-timeout must be 0 or more, not " + shutdownTimeout);
        }
    }

    /** Creates settings without a password file or token. */
    public FluxkeeperProperties(
            boolean enabled,
            List<String> addresses,
            String root,
            Duration sessionTimeout,
            Duration connectTimeout,
            Duration requestTimeout,
            Duration shutdownTimeout,
            @Nullable String username,
            @Nullable String password,
            String authScheme,
            Tls tls) {
        this(
                enabled,
                addresses,
                root,
                sessionTimeout,
                connectTimeout,
                requestTimeout,
                shutdownTimeout,
                username,
                password,
                authScheme,
                tls,
                null,
                null,
                null);
    }

    /**
     * TLS settings.
     *
     * @param enabled Whether to use TLS. Defaults to true if any other TLS property is set.
     * @param ca PEM, PKCS#12 or JKS file with the trusted certificate authorities. Defaults to the JVM's trust store.
     * @param certificate PEM, PKCS#12 or JKS file with the client certificate.
     * @param key File with the private key of the client certificate, which may be the same file.
     * @param serverName Name to verify in the peers' certificates, if it differs from their addresses.
     * @param keyPassword Password of the key store or encrypted key, as text or as file:PATH.
     * @param caPassword Password of the trust store, as text or as file:PATH.
     */
    public record Tls(
            @Nullable Boolean enabled,
            @Nullable String ca,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String serverName,
            @Nullable String keyPassword,
            @Nullable String caPassword) {
        @ConstructorBinding
        public Tls {
            if ((certificate == null) != (key == null)) {
                throw new IllegalArgumentException(
                        "set both fluxkeeper.tls.certificate and fluxkeeper.tls.key, or neither");
            }
        }

        /** Creates settings for files without passwords. */
        public Tls(
                @Nullable Boolean enabled,
                @Nullable String ca,
                @Nullable String certificate,
                @Nullable String key,
                @Nullable String serverName) {
            this(enabled, ca, certificate, key, serverName, null, null);
        }

        /** Describes these settings without the passwords. */
        @Override
        public String toString() {
            return "Tls[enabled=%s, ca=%s, certificate=%s, key=%s, serverName=%s]"
                    .formatted(enabled, ca, certificate, key, serverName);
        }

        private boolean wanted() {
            return enabled != null
                    ? enabled
                    : Stream.of(ca, certificate, serverName, keyPassword, caPassword)
                            .anyMatch(Objects::nonNull);
        }

        private void applyTo(FluxkeeperClientBuilder builder) {
            builder.tls(ca == null ? null : Path.of(ca)).tlsPasswords(keyPassword, caPassword);
            if (certificate != null && key != null) {
                builder.certificate(Path.of(certificate), Path.of(key));
            }
            if (serverName != null) {
                builder.tlsServerName(serverName);
            }
        }
    }

    /**
     * Returns a new client builder configured with these properties.
     *
     * @throws IllegalArgumentException if an address, the root or the token is invalid
     */
    public FluxkeeperClientBuilder clientBuilder() {
        FluxkeeperClientBuilder builder = FluxkeeperClient.builder()
                .addresses(addresses.toArray(String[]::new))
                .root(root)
                .sessionTimeout(sessionTimeout)
                .connectTimeout(connectTimeout)
                .requestTimeout(requestTimeout);
        if (passwordFile != null && !passwordFile.isEmpty()) {
            Path file = Path.of(passwordFile);
            builder.authenticate(authScheme, () -> username + ":" + readPassword(file));
        } else if (StringUtils.hasLength(username)) {
            builder.authenticate(authScheme, username + ":" + password);
        }
        if (token != null && !token.isEmpty()) {
            builder.token(token);
        } else if (tokenFile != null && !tokenFile.isEmpty()) {
            builder.tokenFile(Path.of(tokenFile));
        }
        if (tls.wanted()) {
            tls.applyTo(builder);
        }
        return builder;
    }

    private static String readPassword(Path file) {
        try {
            return TextFileDecoder.decode(Files.readAllBytes(file))
                    .lines()
                    .findFirst()
                    .filter(StringUtils::hasLength)
                    .orElseThrow(() -> new IOException("its first line is empty"));
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "fluxkeeper.password-file: " + FileErrors.unreadable(file, failure), failure);
        }
    }

    /** Describes the ensemble by its addresses. Credentials are never included. */
    @Override
    public String toString() {
        return "Fluxkeeper at " + String.join(",", addresses);
    }
}
