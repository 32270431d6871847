package io.fluxkeeper.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DialFailureLogTest {
    private final DialFailureLog trouble = new DialFailureLog();

    @Test
    void briefFailuresWhileAPeerStartsAreNotLogged() {
        assertThat(silence(0, "Connection refused")).isNull();
        assertThat(silence(5, "no link within 2000 ms")).isNull();
        trouble.reset();
        assertThat(silence(30, "Connection refused")).isNull();
    }

    @Test
    void prolongedUnreachabilityIsLoggedOnce() {
        assertThat(silence(0, "Connection refused")).isNull();
        assertThat(silence(20, "Connection refused")).isEqualTo("no answer for 20 s: Connection refused");
        assertThat(silence(21, "no link within 2000 ms")).isNull();
        assertThat(silence(90, "Connection refused")).isNull();
    }

    @Test
    void rejectionIsLoggedImmediatelyAndAgainWhenTheReasonChanges() {
        assertThat(answer("another algorithm")).isEqualTo("no link: another algorithm");
        assertThat(answer("another algorithm")).isNull();
        assertThat(answer("another ensemble")).isEqualTo("no link: another ensemble");
    }

    private String silence(int second, String reason) {
        return trouble.messageFor(reason, false, Duration.ofSeconds(second).toNanos());
    }

    private String answer(String reason) {
        return trouble.messageFor(reason, true, 0);
    }
}
