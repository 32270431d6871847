package io.fluxkeeper.core.blocking;

import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;
import reactor.blockhound.BlockHound;

/**
 * Installs BlockHound when tests begin to run. Its own listener does so as soon as it is loaded, and with several test JVMs
 * that happens in Maven's JVM too.
 */
public final class FindBlocking implements TestExecutionListener {
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        BlockHound.install();
    }
}
