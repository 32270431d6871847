package io.fluxkeeper.link.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of one end of a connection.
 *
 * @param certificate this end's certificate and its chain; null for none
 * @param key the certificate's private key, which may be in the same file
 * @param ca the authorities trusted to issue the remote certificate. If null, a client uses the JVM's trust store and a
 *     server does not request client certificates
 */
public record TlsFiles(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path ca) {
    /** Test data that is signed to check that a key matches its certificate. */
    private static final byte[] PROBE = {1, 2, 3};

    public TlsFiles {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("a TLS certificate and its key must be set together");
        }
    }

    /** The file names, for logging. */
    String describe() {
        return Stream.of(certificate, key, ca)
                .filter(Objects::nonNull)
                .distinct()
                .map(Path::toString)
                .collect(Collectors.joining(", "));
    }

    /**
     * Returns this end's certificates in file order; empty if no file is configured.
     *
     * @throws TlsFileException if the file is unusable
     */
    public List<X509Certificate> ownCertificates() {
        return certificate == null ? List.of() : Pem.certificates(certificate);
    }

    /** Returns the CA certificates in file order; empty if no file is configured. */
    public List<X509Certificate> authorities() {
        return ca == null ? List.of() : Pem.certificates(ca);
    }

    private record KeyAndChain(PrivateKey key, X509Certificate[] chain) {}

    /**
     * A client context for TLS 1.3. The caller must enable host name verification, as {@link ClientTls} does.
     *
     * @throws TlsFileException if a file cannot be used
     */
    public SslContext forClient() {
        SslContextBuilder builder = SslContextBuilder.forClient().protocols("TLSv1.3");
        KeyAndChain own = loadKeyAndChain();
        if (own != null) {
            builder.keyManager(own.key, own.chain);
        }
        return built(trusting(builder));
    }

    /**
     * Builds a server context.
     *
     * @param clients whether clients must present a certificate; ignored without {@link #ca}
     * @throws TlsFileException if a file is unusable
     */
    public SslContext forServer(ClientAuth clients, String... protocols) {
        KeyAndChain own = loadKeyAndChain();
        if (own == null) {
            throw new IllegalArgumentException("a TLS server needs a certificate and its key");
        }
        SslContextBuilder builder =
                SslContextBuilder.forServer(own.key, own.chain).protocols(protocols);
        return built(trusting(builder.clientAuth(ca == null ? ClientAuth.NONE : clients)));
    }

    private SslContextBuilder trusting(SslContextBuilder builder) {
        return ca == null ? builder : builder.trustManager(Pem.certificates(ca));
    }

    private SslContext built(SslContextBuilder builder) {
        try {
            return builder.build();
        } catch (SSLException refused) {
            throw new IllegalArgumentException(
                    "cannot create a TLS context from these files: " + refused.getMessage(), refused);
        }
    }

    private @Nullable KeyAndChain loadKeyAndChain() {
        Path certificateFile = certificate;
        Path keyFile = key;
        if (certificateFile == null || keyFile == null) {
            return null;
        }
        List<X509Certificate> chain = Pem.certificates(certificateFile);
        PrivateKey ofCertificate = Pem.privateKey(keyFile);
        if (!keyMatches(ofCertificate, chain.get(0).getPublicKey())) {
            throw new TlsFileException(keyFile, "is not the key of the certificate in " + certificateFile, null);
        }
        return new KeyAndChain(ofCertificate, chain.toArray(X509Certificate[]::new));
    }

    private static boolean keyMatches(PrivateKey key, PublicKey certified) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(PROBE);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update(PROBE);
            return signature.verify(signed);
        } catch (GeneralSecurityException ofAnotherKind) {
            return false;
        }
    }
}
