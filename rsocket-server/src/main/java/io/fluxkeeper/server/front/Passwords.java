package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.ClientRequest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/**
 * Generates session passwords on event loops. The generator is seeded once by the system; after that it never reads
 * {@code /dev/urandom}, which would block (NIST SP 800-90A, Hash_DRBG).
 */
public final class Passwords {
    private final SecureRandom random;

    public Passwords() {
        try {
            random = SecureRandom.getInstance("DRBG");
        } catch (NoSuchAlgorithmException everyJavaHasIt) {
            throw new IllegalStateException("this JVM does not provide the DRBG SecureRandom algorithm", everyJavaHasIt);
        }
        random.nextBytes(new byte[1]); // forces seeding now
    }

    public byte[] next() {
        byte[] password = new byte[ClientRequest.OpenSession.PASSWORD_BYTES];
        random.nextBytes(password);
        return password;
    }
}
