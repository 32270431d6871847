package io.fluxkeeper.core.timeout;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Makes Awaitility wait up to {@link Waits#SOON}, and check a condition at once and then at growing intervals. By default
 * it sleeps 100 ms first. A fixed short interval would waste CPU time on conditions that open a connection.
 */
public final class AwaitilityDefaults implements TestExecutionListener {
    private static final long STEP_MILLIS = 5;
    private static final long INTERVAL_MILLIS_MAX = 100;

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        Awaitility.setDefaultTimeout(Waits.SOON);
        Awaitility.setDefaultPollInterval(
                (count, previous) -> Duration.ofMillis(Math.min(INTERVAL_MILLIS_MAX, count * STEP_MILLIS)));
    }
}
