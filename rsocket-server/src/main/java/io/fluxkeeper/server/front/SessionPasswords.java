package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.ClientRequest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/**
 * Generates session passwords on event loops. The generator (Hash_DRBG of NIST SP 800-90A) is seeded once by the
 * system. After that it never reads {@code /dev/urandom}, which could block the event loop.
 */
public final class SessionPasswords {
    private final SecureRandom random;

    public SessionPasswords() {
        try {
            random = SecureRandom.getInstance("DRBG");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("this JVM does not provide the DRBG SecureRandom algorithm", impossible);
        }
        random.nextBytes(new byte[1]); // forces seeding now
    }

    public byte[] next() {
        byte[] password = new byte[ClientRequest.OpenSession.PASSWORD_BYTES];
        random.nextBytes(password);
        return password;
    }
}
