package io.fluxkeeper.link.tls;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.Base64;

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

    static byte[] sha256(byte[] input) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(input);
        } catch (NoSuchAlgorithmException required) {
            throw new IllegalStateException(required);
        }
    }
}
