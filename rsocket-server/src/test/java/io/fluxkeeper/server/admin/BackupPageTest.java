package io.fluxkeeper.server.admin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

class BackupPageTest {
    @Test
    void slowBackupTimesOutAndStopsReading() {
        AtomicBoolean cancelled = new AtomicBoolean();
        Flux<byte[]> slow = Flux.<byte[]>never().doOnCancel(() -> cancelled.set(true));

        assertThatThrownBy(() -> BackupPage.within(Duration.ofMillis(1), slow).blockLast(Duration.ofSeconds(60)))
                .hasMessageContaining("was not downloaded within");
        await().untilTrue(cancelled);
    }
}
