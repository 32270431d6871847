package io.fluxkeeper.link.tls;

import io.netty.handler.ssl.SslContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS contexts of one set of files, rebuilt together when the files change. A change is detected by hashing the
 * files' contents, because Kubernetes updates mounted files by swapping a symlink. The previous contexts stay in use if
 * the new key does not match the new certificate. They also stay in use if the new files fail a certificate check that
 * the previous files pass. A reload affects
 * only new connections. Thread-safe.
 */
public final class ReloadingTlsContexts {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingTlsContexts.class);

    private final TlsSource files;
    private final List<CertificateCheck> checks;
    private volatile TlsMaterial material;

    // Guarded by this.
    private final List<Registered> contexts = new ArrayList<>();
    private int loadedHash;
    private @Nullable String lastWarning;

    private record Registered(Function<TlsMaterial, SslContext> build, AtomicReference<SslContext> current) {}

    /** @throws TlsFileException if a file is unusable */
    public ReloadingTlsContexts(TlsSource files, List<CertificateCheck> checks) {
        this.files = files;
        this.checks = checks;
        this.loadedHash = hashOfContents();
        this.material = files.load();
    }

    /** The certificates in use. */
    public TlsMaterial material() {
        return material;
    }

    /** Checks the certificates in use, and returns a description of the first problem found; null if there is none. */
    public @Nullable String problem() {
        return CertificateCheck.firstProblem(checks, material);
    }

    /**
     * Builds a TLS context, and registers it to be rebuilt at each reload. The returned supplier provides the latest
     * context without blocking.
     */
    public synchronized Supplier<SslContext> register(Function<TlsMaterial, SslContext> build) {
        AtomicReference<SslContext> current = new AtomicReference<>(build.apply(material));
        contexts.add(new Registered(build, current));
        return () -> Objects.requireNonNull(current.get());
    }

    /**
     * Reloads the files if they have changed. Rejected files are tried again at each call, since a certificate may
     * become valid later. Blocks on file I/O.
     */
    public synchronized void reloadIfChanged() {
        try {
            int hash = hashOfContents();
            if (hash != loadedHash) {
                replaceWith(files.load());
                loadedHash = hash;
                LOG.info("reloaded the TLS files for new connections: {}", files.describe());
            }
            lastWarning = null;
        } catch (IllegalArgumentException rejected) {
            if (!Objects.equals(lastWarning, rejected.getMessage())) {
                lastWarning = rejected.getMessage();
                LOG.warn("cannot reload the TLS files; keeping the previous ones: {}", lastWarning);
            }
        }
    }

    private void replaceWith(TlsMaterial next) {
        List<CertificateCheck> passing =
                checks.stream().filter(check -> check.problem(material) == null).toList();
        String problem = CertificateCheck.firstProblem(passing, next);
        if (problem != null) {
            throw new IllegalArgumentException(problem + " (" + files.describe() + ")");
        }
        Iterator<SslContext> built =
                contexts.stream().map(each -> each.build.apply(next)).toList().iterator();
        contexts.forEach(each -> each.current.set(built.next()));
        material = next;
    }

    private int hashOfContents() {
        return Arrays.deepHashCode(files.paths().stream().map(TlsFiles::read).toArray());
    }
}
