package io.fluxkeeper.link.tls;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Identifies a CA by its public key.
 *
 * @param hash the SHA-256 of the SubjectPublicKeyInfo, in URL-safe Base64 without padding
 */
public record KeyPin(String hash) {
    public static KeyPin of(X509Certificate certificate) {
        byte[] hash = sha256(certificate.getPublicKey().getEncoded());
        return new KeyPin(Base64.getUrlEncoder().withoutPadding().encodeToString(hash));
    }

    /**
     * Whether this CA has certified the first certificate of a chain, directly or through a cross-certificate. The
     * chain must include a certificate with the CA's key, because the pin alone cannot verify a signature.
     */
    boolean certifies(List<X509Certificate> chain) {
        Set<TrustAnchor> anchors = chain.stream()
                .filter(each -> of(each).equals(this))
                .map(each -> new TrustAnchor(each, null))
                .collect(Collectors.toSet());
        if (anchors.isEmpty()) {
            return false;
        }
        X509CertSelector leaf = new X509CertSelector();
        leaf.setCertificate(chain.getFirst());
        try {
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, leaf);
            parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
            parameters.setRevocationEnabled(false);
            CertPathBuilder.getInstance("PKIX").build(parameters);
            return true;
        } catch (GeneralSecurityException noPath) {
            return false;
        }
    }

    static byte[] sha256(byte[] input) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(input);
        } catch (NoSuchAlgorithmException required) {
            throw new IllegalStateException(required);
        }
    }
}
