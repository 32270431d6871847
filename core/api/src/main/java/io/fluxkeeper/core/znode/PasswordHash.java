package io.fluxkeeper.core.znode;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** A salted password hash (PBKDF2 with HMAC-SHA-256). The iteration count makes each offline guess expensive. */
public record PasswordHash(int iterations, byte[] salt, byte[] hash) {
    /** The iteration count that OWASP recommends. One hash takes about a quarter of a second. */
    public static final int ITERATIONS = 600_000;

    /** The highest iteration count allowed, so that a password check cannot take minutes. */
    static final int ITERATIONS_MAX = 10_000_000;

    public static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;

    public PasswordHash {
        if (iterations < 1 || iterations > ITERATIONS_MAX) {
            throw new IllegalArgumentException(
                    "a password hash must use 1 to " + ITERATIONS_MAX + " iterations, not " + iterations);
        }
        if (salt.length == 0 || hash.length != HASH_BYTES) {
            throw new IllegalArgumentException(
                    "a password hash must be " + HASH_BYTES + " bytes long, and its salt must not be empty");
        }
    }

    /**
     * Hashes a password. This is deliberately slow.
     *
     * @param salt random bytes, unique to this password
     */
    public static PasswordHash of(String password, int iterations, byte[] salt) {
        return new PasswordHash(iterations, salt, derive(password, iterations, salt));
    }

    /** Verifies a password. This is deliberately slow. */
    public boolean matches(String password) {
        return MessageDigest.isEqual(hash, derive(password, iterations, salt));
    }

    private static byte[] derive(String password, int iterations, byte[] salt) {
        PBEKeySpec key = new PBEKeySpec(password.toCharArray(), salt, iterations, HASH_BYTES * Byte.SIZE);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(key)
                    .getEncoded();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        } finally {
            key.clearPassword();
        }
    }
}
