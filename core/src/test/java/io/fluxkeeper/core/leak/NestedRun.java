package io.fluxkeeper.core.leak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs a test class from within a test, with the extensions that the module registers. */
public final class NestedRun {
    private NestedRun() {}

    /** Returns the messages of the class's failures. */
    public static List<String> failuresOf(Class<?> tests) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(tests))
                                .filters(EngineFilter.includeEngines("junit-jupiter"))
                                .configurationParameter(LeakCheck.GRACE, "PT0.1S")
                                .build(),
                        listener);
        assertThat(listener.getSummary().getTestsSucceededCount()).isPositive();
        return listener.getSummary().getFailures().stream()
                .map(failure -> rootCause(failure.getException()).getMessage())
                .toList();
    }

    private static Throwable rootCause(Throwable failure) {
        return failure.getCause() == null ? failure : rootCause(failure.getCause());
    }
}
