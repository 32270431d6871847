package io.fluxkeeper.client.watch;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryWarningsTest {
    private final List<String> logged = new ArrayList<>();
    private final RetryWarnings warnings = new RetryWarnings(logged::add);

    @Test
    void aBurstIsLoggedOnceAndTheNextWarningCountsTheRest() {
        for (int i = 0; i < 1_000; i++) {
            warnings.report("watch", "busy", SECONDS.toNanos(i % 30));
        }
        warnings.report("observe", "full", SECONDS.toNanos(30));
        warnings.report("watch", "busy", SECONDS.toNanos(60));

        assertThat(logged)
                .containsExactly(
                        "watch failed and will be retried: busy",
                        "observe failed and will be retried: full (and 999 more since the previous warning)",
                        "watch failed and will be retried: busy");
    }
}
