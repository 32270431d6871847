package io.fluxkeeper.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how the snapshot transfer window adapts to the arrival rate of 128 KiB parts. */
class SnapshotWindowTest {
    private final SnapshotWindow pace = new SnapshotWindow();
    private long nowNanos;

    private int afterPartsEvery(int millis) {
        for (int i = 0; i < 10; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
            pace.arrived(nowNanos);
        }
        return pace.parts();
    }

    @Test
    void windowIsSmallOnASlowLinkAndLargeOnAFastOne() {
        assertThat(afterPartsEvery(25)).as("5 MB/s").isEqualTo(12);
        assertThat(afterPartsEvery(500)).isEqualTo(SnapshotWindow.PARTS_MIN);
        assertThat(afterPartsEvery(0)).isEqualTo(SnapshotWindow.PARTS_MAX);
    }

    @Test
    void leaderCommitPausesDoNotShrinkTheWindow() {
        afterPartsEvery(0);
        for (int commit = 0; commit < 5; commit++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            for (int i = 0; i < SnapshotWindow.PARTS_MIN; i++) {
                pace.arrived(nowNanos);
            }
            assertThat(pace.parts()).isEqualTo(SnapshotWindow.PARTS_MAX);
        }
    }
}
