package io.fluxkeeper.core.blocking;

import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;
import reactor.blockhound.BlockHound;

/**
 * Installs BlockHound when test execution starts. BlockHound's own listener installs it on loading, which with several
 * test JVMs also happens in Maven's JVM.
 */
public final class FindBlocking implements TestExecutionListener {
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        BlockHound.install();
    }
}
