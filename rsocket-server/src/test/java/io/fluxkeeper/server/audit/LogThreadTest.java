package io.fluxkeeper.server.audit;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LogThreadTest {

    private static final int LINES_MAX =
            (int) (LogThread.BACKLOG_BYTES / LogThread.LINE_BYTES) - 1; // excludes the line that is blocked

    private final List<Long> told = new CopyOnWriteArrayList<>();
    private final LogThread thread = new LogThread(told::add, Duration.ZERO);
    private final CountDownLatch disk = new CountDownLatch(1);
    private final CountDownLatch stuck = new CountDownLatch(1);
    private final AtomicInteger written = new AtomicInteger();

    private void hang() {
        stuck.countDown();
        try {
            disk.await();
        } catch (InterruptedException nobodyInterruptsIt) {
            throw new AssertionError(nobodyInterruptsIt);
        }
    }

    @Test
    void whileTheDiskHangsLinesAreDroppedAndCounted() throws Exception {
        thread.write(this::hang);
        assertThat(stuck.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();

        for (int i = 0; i < LINES_MAX + 7; i++) {
            thread.write(written::incrementAndGet);
        }

        assertThat(thread.dropped()).isEqualTo(7);
        disk.countDown();
        thread.stop().get(SOON.toSeconds(), TimeUnit.SECONDS);
        assertThat(written).hasValue(LINES_MAX);
        assertThat(told).containsExactly(7L);
    }

    @Test
    void aDiskThatIsOnlySlowLosesNoAdmittedLine() throws Exception {
        LogThread patient = new LogThread(told::add, Duration.ofHours(1));
        patient.write(this::hang);
        for (int i = 0; i < 100; i++) {
            assertThat(patient.write(written::incrementAndGet, 1 << 20, true)).isTrue();
        }
        assertThat(patient.write(written::incrementAndGet, 1, false)).isFalse();

        disk.countDown();
        patient.stop().get(SOON.toSeconds(), TimeUnit.SECONDS);
        assertThat(written).hasValue(100);
    }

    @Test
    void droppedLinesAreReportedWhileTheDiskLags() throws Exception {
        thread.write(this::hang);
        assertThat(stuck.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        for (int i = 0; i <= LINES_MAX; i++) {
            thread.write(this::anotherUntilTold);
        }

        disk.countDown();

        await().until(() -> !told.isEmpty());
        thread.stop().get(SOON.toSeconds(), TimeUnit.SECONDS);
        assertThat(told.get(0)).isPositive();
    }

    private void anotherUntilTold() {
        if (told.isEmpty()) {
            thread.write(this::anotherUntilTold);
        }
    }

    @Test
    void aDiskThatHangsDoesNotKeepThePeerFromStopping() throws Exception {
        thread.write(this::hang);

        thread.stop().get(SOON.toSeconds(), TimeUnit.SECONDS);

        assertThat(disk.getCount()).isEqualTo(1);
        disk.countDown();
    }

    @Test
    void failedLineDoesNotAffectOtherLines() throws Exception {
        thread.write(() -> {
            throw new IllegalStateException("no such line");
        });
        thread.write(written::incrementAndGet);

        thread.stop().get(SOON.toSeconds(), TimeUnit.SECONDS);

        assertThat(written).hasValue(1);
    }
}
