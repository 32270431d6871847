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
 * @param certificate of this end, with those that lead to its authority; null for none
 * @param key of the certificate; it may be in the same file
 * @param ca authorities that the other end's certificate has to come from; null for those that Java trusts, and at a server
 *     for asking for none
 */
public record TlsFiles(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path ca) {
    /** What is signed to see whether a key fits its certificate. */
    private static final byte[] PROBE = {1, 2, 3};

    public TlsFiles {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("TLS needs a certificate and its key, not one of the two");
        }
    }

    /** Their names, for a log. */
    String inWords() {
        return Stream.of(certificate, key, ca)
                .filter(Objects::nonNull)
                .distinct()
                .map(Path::toString)
                .collect(Collectors.joining(", "));
    }

    /** In the order of the file; none if there is no file. @throws TlsFileException if it cannot be used */
    public List<X509Certificate> ownCertificates() {
        return certificate == null ? List.of() : Pem.certificates(certificate);
    }

    /** Likewise. */
    public List<X509Certificate> authorities() {
        return ca == null ? List.of() : Pem.certificates(ca);
    }

    private record Own(PrivateKey key, X509Certificate[] chain) {}

    /**
     * A client context for TLS 1.3. The caller must enable host name verification, as {@link ClientTls} does.
     *
     * @throws TlsFileException if a file cannot be used
     */
    public SslContext forClient() {
        SslContextBuilder builder = SslContextBuilder.forClient().protocols("TLSv1.3");
        Own own = own();
        if (own != null) {
            builder.keyManager(own.key, own.chain);
        }
        return built(trusting(builder));
    }

    /**
     * For who listens.
     *
     * @param clients whether they have to show a certificate; without {@link #ca} none is asked for
     * @throws TlsFileException if a file cannot be used
     */
    public SslContext forServer(ClientAuth clients, String... protocols) {
        Own own = own();
        if (own == null) {
            throw new IllegalArgumentException("a server needs a certificate and its key");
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
            throw new IllegalArgumentException("these files give no TLS: " + refused.getMessage(), refused);
        }
    }

    private @Nullable Own own() {
        Path certificateFile = certificate;
        Path keyFile = key;
        if (certificateFile == null || keyFile == null) {
            return null;
        }
        List<X509Certificate> chain = Pem.certificates(certificateFile);
        PrivateKey ofCertificate = Pem.privateKey(keyFile);
        if (!fits(ofCertificate, chain.get(0).getPublicKey())) {
            throw new TlsFileException(keyFile, "is not the key of the certificate in " + certificateFile, null);
        }
        return new Own(ofCertificate, chain.toArray(X509Certificate[]::new));
    }

    private static boolean fits(PrivateKey key, PublicKey certified) {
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
