package io.fluxkeeper.server.front;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.znode.PasswordHash;
import java.net.InetAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the scheduling of password checks, which are slow. */
@Tag("slow")
class PasswordChecksTest {
    private static final PasswordHash SECRET = PasswordHash.of("secret", 1_000, new byte[] {1, 2, 3});

    private final PasswordChecks checks = new PasswordChecks();
    private final BlockingQueue<Boolean> checked = new LinkedTransferQueue<>();

    private void submit(String user, PasswordHash hash, String password, BooleanSupplier wanted) {
        checks.check(
                new PasswordChecks.Attempt(InetAddress.getLoopbackAddress(), user, hash, password),
                wanted,
                checked::add,
                () -> checked.add(false));
    }

    private boolean check(PasswordHash hash, String password) throws InterruptedException {
        submit("anna", hash, password, () -> true);
        return checked.poll(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void cachedResultIsReturnedWhileTheHashingThreadIsBusy() throws Exception {
        assertThat(check(SECRET, "secret")).isTrue();
        assertThat(check(SECRET, "wrong")).isFalse();
        assertThat(check(null, "secret")).isFalse();

        CountDownLatch busy = new CountDownLatch(1);
        submit("anna", SECRET, "other", () -> holdsUp(busy));
        assertThat(check(SECRET, "secret")).isTrue();
        assertThat(check(SECRET, "wrong")).isFalse();
        assertThat(check(null, "secret")).isFalse();
        busy.countDown();
        assertThat(check(PasswordHash.of("other", 1_000, new byte[] {1}), "secret"))
                .isFalse();
    }

    private static boolean holdsUp(CountDownLatch until) {
        try {
            assertThat(until.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            return false;
        } catch (InterruptedException over) {
            return false;
        }
    }

    @Test
    void aSecondUnknownNameIsHashedLikeAKnownOne() throws Exception {
        assertThat(check(null, "guess")).isFalse();
        CountDownLatch queued = new CountDownLatch(1);

        submit("bert", null, "guess", () -> {
            queued.countDown();
            return false;
        });

        assertThat(checked).as("answered from the result for another name").isEmpty();
        assertThat(queued.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
}
