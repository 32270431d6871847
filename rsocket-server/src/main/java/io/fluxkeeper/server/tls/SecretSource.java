package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.Secret;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.fluxkeeper.link.tls.TlsSource;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes a peer's certificate from the secret's file.
 *
 * @param name the certificate's common name
 * @param hosts the names and addresses for which the certificate is valid
 */
public record SecretSource(Follower file, String name, List<String> hosts) implements TlsSource {
    /** How often the file is checked for a rotation. */
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    public SecretSource(Path file, String name, List<String> hosts) {
        this(new Follower(file), name, hosts);
    }

    /** Reads the file, and accepts a change only if it is a step of a rotation. Any other would cut off all peers and clients. */
    public static final class Follower {
        private final Path path;
        private List<X509Certificate> last = List.of();

        Follower(Path path) {
            this.path = path;
        }

        synchronized Secret read() {
            Secret secret = Secret.read(path);
            List<X509Certificate> next = secret.authorities().stream()
                    .map(Secret.Authority::certificate)
                    .toList();
            if (!last.isEmpty() && Collections.disjoint(last, next)) {
                throw new IllegalArgumentException(
                        path + " now holds an unrelated secret. Put the previous one back, and change it with"
                                + " 'fluxkeeper secret --rotate'. To replace it at once, restart all peers");
            }
            last = next;
            return secret;
        }
    }

    @Override
    public List<Path> paths() {
        return List.of(file.path);
    }

    @Override
    public TlsMaterial load() {
        return Certificates.ofPeer(file.read(), name, hosts);
    }

    /**
     * Passes the secret to the listener now, and again on another thread whenever the file has a new one.
     *
     * @return an action that stops this
     */
    public static Runnable follow(Path file, Consumer<Secret> listener) {
        Follower follower = new Follower(file);
        TlsSource source = new TlsSource() {
            @Override
            public List<Path> paths() {
                return List.of(file);
            }

            @Override
            public TlsMaterial load() {
                listener.accept(follower.read());
                return new TlsMaterial(null, List.of(), List.of());
            }
        };
        return new PeriodicCheck(CHECK_INTERVAL, new ReloadingTlsContexts(source, List.of())::reloadIfChanged)::close;
    }
}
