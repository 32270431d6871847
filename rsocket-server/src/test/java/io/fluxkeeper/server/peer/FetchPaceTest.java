package io.fluxkeeper.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how the snapshot transfer window adapts to the arrival rate of 128 KiB parts. */
class FetchPaceTest {
    private final FetchPace pace = new FetchPace();
    private long nowNanos;

    private int afterPartsEvery(int millis) {
        for (int i = 0; i < 10; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
            pace.arrived(nowNanos);
        }
        return pace.parts();
    }

    @Test
    void aSlowLinkHasLittleUnderWayAndAFastOneMuch() {
        assertThat(afterPartsEvery(25)).as("5 MB/s").isEqualTo(12);
        assertThat(afterPartsEvery(500)).isEqualTo(FetchPace.PARTS_MIN);
        assertThat(afterPartsEvery(0)).isEqualTo(FetchPace.PARTS_MAX);
    }

    @Test
    void aLeaderThatPausesForItsCommitsDoesNotMakeTheLinkSlow() {
        afterPartsEvery(0);
        for (int commit = 0; commit < 5; commit++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            for (int i = 0; i < FetchPace.PARTS_MIN; i++) {
                pace.arrived(nowNanos);
            }
            assertThat(pace.parts()).isEqualTo(FetchPace.PARTS_MAX);
        }
    }
}
