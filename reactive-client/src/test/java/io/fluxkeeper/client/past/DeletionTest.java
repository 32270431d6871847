package io.fluxkeeper.client.past;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which deletion is undone if the user names none. */
class DeletionTest {
    private static PastEvent deletion(long second, long endSecond, int count, int missing, boolean root) {
        return new PastEvent(
                true,
                Zxid.of(1, second),
                Zxid.of(1, endSecond),
                second * 1_000,
                endSecond * 1_000,
                count,
                missing,
                root,
                false,
                null);
    }

    @Test
    void laterJobsAreNotTakenForTheDeletionOfTheRoot() {
        PastEvent root = deletion(1, 1, 6, 5, true);

        assertThat(Deletion.obvious(List.of(deletion(20, 20, 2, 0, false), root)))
                .contains(root);
        assertThat(Deletion.obvious(List.of(deletion(20, 20, 2, 2, false), root)))
                .isEmpty();
    }

    @Test
    void aRootThatWasDeletedTwiceIsNotRestoredFromTheSecondTimeAlone() {
        assertThat(Deletion.obvious(List.of(deletion(20, 20, 2, 2, true), deletion(1, 1, 6, 4, true))))
                .isEmpty();
    }

    @Test
    void yesterdaysDeletionOfTheRootIsNotTakenForTodaysAccident() {
        PastEvent today = deletion(90_000, 90_000, 3, 3, false);

        assertThat(Deletion.obvious(List.of(today, deletion(1, 1, 50, 40, true))))
                .isEmpty();
        assertThat(Deletion.obvious(List.of(today, deletion(1, 1, 50, 0, true))))
                .contains(today);
    }

    @Test
    void drainingThatGoesOnIsNotTakenForTheAccident() {
        PastEvent accident = deletion(100, 100, 150, 150, false);

        assertThat(Deletion.obvious(List.of(deletion(101, 200, 500, 500, false), accident)))
                .isEmpty();
        assertThat(Deletion.obvious(List.of(accident, deletion(1, 99, 100, 100, false))))
                .isEmpty();
    }
}
