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
 * Checks passwords on a thread of its own, since each takes a while on purpose. What came of them is remembered:
 * when thousands of clients come back at once, most of them share a few users, and a program with a wrong password tries it
 * again and again.
 */
final class PasswordChecks {
    /** Then all are forgotten, and checked again. */
    static final int REMEMBERED_MAX = 10_000;

    private static final int KEY_BYTES = 32;

    /** Checked where there is none, so that the time does not tell who is a user. */
    private static final PasswordHash NOBODYS =
            new PasswordHash(PasswordHash.ITERATIONS, new byte[PasswordHash.SALT_BYTES], new byte[KEY_BYTES]);

    /** Makes what is remembered worthless to whoever finds it in a dump of the heap. */
    private final byte[] key = new byte[KEY_BYTES];

    /** Whether each was right. */
    private final Map<ByteBuffer, Boolean> known = new ConcurrentHashMap<>();

    private final FairExecutor executor =
            new FairExecutor("fluxkeeper-passwords", MemoryBudgets.ofThisJvm().authentication());

    /** @param hash null if the user does not exist or has no password */
    record Attempt(
            InetAddress address, String user, @Nullable PasswordHash hash, String password) {}

    PasswordChecks() {
        new SecureRandom().nextBytes(key);
    }

    /**
     * Checks a password.
     *
     * @param wanted whether anybody still waits for it
     * @param checked told whether it is right, on any thread
     * @param rejected called instead, on any thread, if too many passwords are waiting
     */
    void check(Attempt attempt, BooleanSupplier wanted, Consumer<Boolean> checked, Runnable rejected) {
        ByteBuffer fingerprint = fingerprint(attempt);
        Boolean before = known.get(fingerprint);
        if (before != null) {
            checked.accept(before);
            return;
        }
        Runnable work = () -> {
            if (known.size() >= REMEMBERED_MAX) {
                known.clear();
            }
            if (wanted.getAsBoolean()) {
                Boolean meanwhile = known.get(fingerprint);
                boolean right = meanwhile == null ? isRight(attempt.hash, attempt.password) : meanwhile;
                known.put(fingerprint, right);
                checked.accept(right);
            }
        };
        executor.execute(attempt.address, attempt.user, Character.BYTES * attempt.password.length(), work, rejected);
    }

    /** A refusal costs at least the default number of iterations, also for an account that has fewer. */
    private static boolean isRight(@Nullable PasswordHash hash, String password) {
        if (hash != null && hash.matches(password)) {
            return true;
        }
        int missing = PasswordHash.ITERATIONS - (hash == null ? 0 : hash.iterations());
        if (missing > 0) {
            PasswordHash unused = PasswordHash.of(password, missing, NOBODYS.salt());
        }
        return false;
    }

    /**
     * Covers the stored hash, so that a result is forgotten with the password. Covers the name, or all unknown users would share
     * their results, and a quick refusal would reveal that a name is unknown.
     */
    private ByteBuffer fingerprint(Attempt attempt) {
        PasswordHash hash = attempt.hash == null ? NOBODYS : attempt.hash;
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(key);
            digest.update(hash.hash());
            digest.update(hash.salt());
            return ByteBuffer.wrap(
                    digest.digest((attempt.user + ":" + attempt.password).getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException everyJavaHasIt) {
            throw new IllegalStateException(everyJavaHasIt);
        }
    }
}
