package io.fluxkeeper.link.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Builds a key's certificate chain from certificates in any order. */
final class CertificateChains {
    /** Test data that is signed to check that a key matches its certificate. */
    private static final byte[] PROBE = {1, 2, 3};

    /**
     * Ranks the candidates for a position in the chain; the greatest wins. A currently valid certificate is preferred,
     * because a bundle may still contain an expired one next to its renewal. Next, a cross-signed certificate is
     * preferred to a self-signed one, because it lets the chain continue to another root. The latest expiry breaks
     * ties.
     */
    private static final Comparator<X509Certificate> PREFERENCE = Comparator.comparing(CertificateChains::isCurrent)
            .thenComparing(certificate -> !isIssuedBy(certificate, certificate))
            .thenComparing(X509Certificate::getNotAfter);

    private CertificateChains() {}

    /** Returns the key's certificate followed by its issuers; empty if no certificate belongs to the key. */
    static List<X509Certificate> of(PrivateKey key, List<X509Certificate> certificates) {
        return certificates.stream()
                .filter(each -> keyMatches(key, each.getPublicKey()))
                .max(PREFERENCE)
                .map(own -> from(own, certificates))
                .orElseGet(List::of);
    }

    /** Returns a certificate followed by its issuers. */
    static List<X509Certificate> from(X509Certificate first, List<X509Certificate> certificates) {
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(first);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            next = isIssuedBy(last, last)
                    ? Optional.empty()
                    : certificates.stream()
                            .filter(each -> !chain.contains(each) && isIssuedBy(last, each))
                            .max(PREFERENCE);
        }
        return chain;
    }

    static boolean isCurrent(X509Certificate certificate) {
        try {
            certificate.checkValidity();
            return true;
        } catch (CertificateException notValidNow) {
            return false;
        }
    }

    static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }

    static boolean keyMatches(PrivateKey key, PublicKey certified) {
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
        } catch (GeneralSecurityException wrongKeyType) {
            return false;
        }
    }
}
