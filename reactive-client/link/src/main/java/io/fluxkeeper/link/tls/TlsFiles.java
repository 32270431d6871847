package io.fluxkeeper.link.tls;

import io.fluxkeeper.link.file.FileErrors;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The TLS files of one end of a connection, each in PEM, PKCS#12 or JKS format.
 *
 * @param certificate this end's certificate and its chain, in any order; null for none
 * @param key the certificate's private key, which may be in the same file
 * @param ca the authorities trusted to issue the remote certificate. If null, a client uses the JVM's trust store and a
 *     server does not request client certificates
 */
public record TlsFiles(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path ca,
        Password keyPassword,
        Password caPassword) implements TlsSource {
    private static final long BYTES_MAX = 4 << 20;

    public TlsFiles {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("a TLS certificate and its key must be set together");
        }
    }

    public TlsFiles(@Nullable Path certificate, @Nullable Path key, @Nullable Path ca) {
        this(certificate, key, ca, Password.NONE, Password.NONE);
    }

    @Override
    public List<Path> paths() {
        return Stream.of(certificate, key, ca, keyPassword.file(), caPassword.file())
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    @Override
    public TlsMaterial load() {
        if (certificate == null || key == null) {
            return new TlsMaterial(null, List.of(), authorities());
        }
        KeyStoreFile store = KeyStoreFile.open(certificate, keyPassword);
        List<X509Certificate> certificates = store == null ? Pem.certificates(certificate) : store.allCertificates();
        KeyStoreFile keys = key.equals(certificate) ? store : KeyStoreFile.open(key, keyPassword);
        PrivateKey privateKey = keys == null ? Pem.privateKey(key, keyPassword) : keys.privateKey();
        List<X509Certificate> chain = CertificateChains.of(privateKey, certificates);
        if (chain.isEmpty()) {
            throw new TlsFileException(key, "is not the key of the certificate in " + certificate, null);
        }
        return new TlsMaterial(privateKey, chain, authorities());
    }

    private List<X509Certificate> authorities() {
        if (ca == null) {
            return List.of();
        }
        KeyStoreFile store = KeyStoreFile.open(ca, caPassword);
        return store == null ? Pem.certificates(ca) : store.trusted();
    }

    /** Loads the files into a {@linkplain TlsMaterial#forClient client context}. */
    public SslContext forClient() {
        return load().forClient();
    }

    static byte[] read(Path file) {
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new TlsFileException(file, "is too large to be a PEM file or key store", null);
            }
            return Files.readAllBytes(file);
        } catch (NoSuchFileException absent) {
            throw new TlsFileException(file, "does not exist", absent);
        } catch (IOException unreadable) {
            throw new TlsFileException(file, "cannot be read: " + FileErrors.reason(unreadable), unreadable);
        }
    }
}
