package io.fluxkeeper.server.front;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.znode.PasswordHash;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies passwords on a dedicated thread, because the hash is deliberately slow. Results are cached for two reasons:
 * thousands of reconnecting clients usually share a few users, and a client with a wrong password keeps retrying.
 */
final class PasswordChecks {
    /** The cache is cleared when it reaches this size. */
    static final int CACHE_SIZE_MAX = 10_000;

    private static final int KEY_BYTES = 32;

    /** Used in place of a missing password hash, so that timing does not reveal which users exist. */
    private static final PasswordHash DUMMY_HASH =
            new PasswordHash(PasswordHash.ITERATIONS, new byte[PasswordHash.SALT_BYTES], new byte[KEY_BYTES]);

    /** A random key that is mixed into the cache's fingerprints, so that they are not plain hashes of passwords. */
    private final byte[] key = new byte[KEY_BYTES];

    /** Maps the fingerprint of each login attempt to whether its password was correct. */
    private final Map<ByteBuffer, Boolean> cache = new ConcurrentHashMap<>();

    private final FairExecutor executor =
            new FairExecutor("fluxkeeper-passwords", MemoryBudgets.ofThisJvm().authentication());

    /**
     * A login attempt.
     *
     * @param hash the stored password hash; null if the user does not exist or has no password
     */
    record Attempt(
            InetAddress address, String user, @Nullable PasswordHash hash, String password) {}

    PasswordChecks() {
        new SecureRandom().nextBytes(key);
    }

    /**
     * Checks a password.
     *
     * @param wanted whether the result is still needed
     * @param checked receives whether the password is correct, on any thread
     * @param rejected called instead, on any thread, if too many checks are queued
     */
    void check(Attempt attempt, BooleanSupplier wanted, Consumer<Boolean> checked, Runnable rejected) {
        ByteBuffer fingerprint = fingerprint(attempt);
        Boolean before = cache.get(fingerprint);
        if (before != null) {
            checked.accept(before);
            return;
        }
        Runnable work = () -> {
            if (cache.size() >= CACHE_SIZE_MAX) {
                cache.clear();
            }
            if (wanted.getAsBoolean()) {
                Boolean meanwhile = cache.get(fingerprint);
                boolean correct = meanwhile == null ? verify(attempt.hash, attempt.password) : meanwhile;
                cache.put(fingerprint, correct);
                checked.accept(correct);
            }
        };
        executor.execute(attempt.address, attempt.user, Character.BYTES * attempt.password.length(), work, rejected);
    }

    /**
     * Checks the password. If the account is missing or uses fewer hash iterations than the default, a failed check
     * runs the remaining iterations anyway, so that timing does not reveal which users exist.
     */
    private static boolean verify(@Nullable PasswordHash hash, String password) {
        if (hash != null && hash.matches(password)) {
            return true;
        }
        int missing = PasswordHash.ITERATIONS - (hash == null ? 0 : hash.iterations());
        if (missing > 0) {
            PasswordHash _ = PasswordHash.of(password, missing, DUMMY_HASH.salt());
        }
        return false;
    }

    /**
     * Computes the cache key of an attempt. The key covers the stored hash, so that a password change invalidates the
     * cached result. The key also covers the user name, because all unknown users have the same dummy hash. Without the
     * name, an attacker could try one password with two names, and a fast, cached rejection would reveal that both
     * names are unknown.
     */
    private ByteBuffer fingerprint(Attempt attempt) {
        PasswordHash hash = attempt.hash == null ? DUMMY_HASH : attempt.hash;
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(key);
            digest.update(hash.hash());
            digest.update(hash.salt());
            return ByteBuffer.wrap(
                    digest.digest((attempt.user + ":" + attempt.password).getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
