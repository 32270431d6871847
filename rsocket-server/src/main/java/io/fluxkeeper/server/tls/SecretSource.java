package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.Secret;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.fluxkeeper.link.tls.TlsSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes a peer's certificate from the secret's file.
 *
 * @param name the certificate's common name
 * @param hosts the names and addresses for which the certificate is valid
 */
public record SecretSource(Path file, String name, List<String> hosts) implements TlsSource {
    /** How often the file is checked for a rotation. */
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    @Override
    public List<Path> paths() {
        return List.of(file);
    }

    @Override
    public TlsMaterial load() {
        return Certificates.ofPeer(Secret.read(file), name, hosts);
    }

    /**
     * Passes the secret to the listener now, and again on another thread whenever the file has a new one.
     *
     * @return an action that stops this
     */
    public static Runnable follow(Path file, Consumer<Secret> listener) {
        TlsSource source = new TlsSource() {
            @Override
            public List<Path> paths() {
                return List.of(file);
            }

            @Override
            public TlsMaterial load() {
                listener.accept(Secret.read(file));
                return new TlsMaterial(null, List.of(), List.of());
            }
        };
        return new PeriodicCheck(CHECK_INTERVAL, new ReloadingTlsContexts(source, List.of())::reloadIfChanged)::close;
    }
}
