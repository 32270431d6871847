package io.fluxkeeper.core.timeout;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.timeout.TestClock.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class HangGuardTest {
    private static final long SECOND = 1_000_000_000;

    private final HangGuard impatient = new HangGuard(Duration.ofMillis(100));

    @Test
    void everyTestIsGuarded() {
        assertThat(new Throwable().getStackTrace())
                .extracting(StackTraceElement::getClassName)
                .contains(HangGuard.class.getName());
    }

    @Test
    void aTestThatWaitsIsInterruptedAgainWhileItCleansUp() {
        assertThatThrownBy(() -> impatient.guard(() -> {
                    try {
                        Thread.sleep(SOON);
                    } catch (InterruptedException first) {
                        Thread.sleep(SOON);
                    }
                    return null;
                }))
                .hasMessageContaining("did not end")
                .hasCauseInstanceOf(InterruptedException.class);
    }

    @Test
    void aTestThatComputesFailsEvenIfItThenReturns() {
        assertThatThrownBy(() -> impatient.guard(() -> {
                    while (!Thread.currentThread().isInterrupted()) {
                        Thread.onSpinWait();
                    }
                    return null;
                }))
                .hasMessageContaining("did not end");
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void aTestThatEndsKeepsItsOutcome() throws Throwable {
        IOException failure = new IOException();

        assertThat(new HangGuard().guard(() -> 7)).isEqualTo(7);
        assertThatThrownBy(() -> new HangGuard().guard(() -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }

    @Test
    void timeWithoutAProcessorDoesNotCount() {
        TestClock clock = new TestClock();
        clock.advanceTo(new Sample(0, 0, true));

        assertThat(clock.advanceTo(new Sample(100 * SECOND, SECOND, true)))
                .as("starved")
                .hasSeconds(1);
        assertThat(clock.advanceTo(new Sample(110 * SECOND, SECOND, false)))
                .as("waiting")
                .hasSeconds(11);
        assertThat(clock.advanceTo(new Sample(112 * SECOND, 9 * SECOND, true)))
                .as("on four cores")
                .hasSeconds(13);
    }

    @Test
    void aSampleSeesWhetherAnyThreadComputes() throws InterruptedException {
        AtomicBoolean done = new AtomicBoolean();
        Thread worker = Thread.ofPlatform().start(() -> {
            while (!done.get()) {
                Thread.onSpinWait();
            }
        });
        try {
            await().pollInSameThread().until(() -> Sample.now().computing());
        } finally {
            done.set(true);
            worker.join();
        }
        await().pollInSameThread().until(() -> !Sample.now().computing());
    }
}
