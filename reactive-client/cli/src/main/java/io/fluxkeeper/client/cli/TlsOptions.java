package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.options.Context;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The TLS options. */
final class TlsOptions implements Consumer<FluxkeeperClientBuilder> {
    @Option(
            names = "--tls",
            scope = ScopeType.INHERIT,
            order = 15,
            description = "Connect over TLS, using Java's default trust store.")
    private boolean tls;

    @Option(
            names = "--ca",
            scope = ScopeType.INHERIT,
            order = 16,
            paramLabel = "FILE",
            defaultValue = "${env:FLUXKEEPER_CA}",
            description = "Connect over TLS, trusting these CA certificates.")
    private @Nullable Path ca;

    @Option(
            names = "--cert",
            scope = ScopeType.INHERIT,
            order = 17,
            paramLabel = "FILE",
            defaultValue = "${env:FLUXKEEPER_CERT}",
            description = "The client certificate, for peers that request one.")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            scope = ScopeType.INHERIT,
            order = 18,
            paramLabel = "FILE",
            defaultValue = "${env:FLUXKEEPER_KEY}",
            description = "The client certificate's private key. Default: read from the --cert file.")
    private @Nullable Path key;

    @Option(
            names = "--server-name",
            scope = ScopeType.INHERIT,
            order = 19,
            paramLabel = "NAME",
            description = "The host name to verify in the peers' certificates, for example when using a tunnel.")
    private @Nullable String serverName;

    /**
     * Sets the TLS option named by {@code key} to its value in the context (a saved connection profile). Called only
     * for options that the user did not set.
     */
    void applyContextValue(String key, Context profile) {
        switch (key) {
            case "tls" -> tls = Boolean.parseBoolean(profile.get(key));
            case "ca" -> ca = profile.file(key);
            case "cert" -> certificate = profile.file(key);
            case "key" -> this.key = profile.file(key);
            case "server-name" -> serverName = profile.get(key);
            default -> throw new IllegalArgumentException(key);
        }
    }

    @Override
    public void accept(FluxkeeperClientBuilder builder) {
        if (tls || given(ca)) {
            builder.tls(given(ca) ? ca : null);
        }
        Path own = certificate;
        if (own != null && given(own)) {
            Path ownKey = key;
            builder.certificate(own, ownKey != null && given(ownKey) ? ownKey : own);
        }
        builder.tlsPasswords(System.getenv("FLUXKEEPER_KEY_PASSWORD"), System.getenv("FLUXKEEPER_CA_PASSWORD"));
        if (serverName != null) {
            builder.tlsServerName(serverName);
        }
    }

    /** Whether a file option has a value. An empty path, as from an empty environment variable, counts as unset. */
    private static boolean given(@Nullable Path file) {
        return file != null && !file.toString().isEmpty();
    }
}
