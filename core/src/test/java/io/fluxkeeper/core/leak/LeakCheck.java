package io.fluxkeeper.core.leak;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class that leaves resources of one kind open, because they would disturb the later tests of the JVM. Subclasses are
 * registered as services.
 */
public abstract class LeakCheck<T> implements BeforeAllCallback {
    /** The configuration parameter for how long a resource that is being closed may outlive its class. */
    static final String GRACE = "test.leakGrace";

    private static final Duration GRACE_DEFAULT = Duration.ofSeconds(5);

    /** Returns the resources that are open in this JVM. */
    protected abstract Set<T> open();

    protected abstract String describe(T resource);

    /** Closes a leaked resource if that is possible, so that only the guilty class fails. */
    protected abstract void close(T resource);

    @Override
    public final void beforeAll(ExtensionContext context) {
        // A nested class may be the first to use what its enclosing class closes.
        if (context.getEnclosingTestClasses().isEmpty()) {
            context.getStore(ExtensionContext.Namespace.create(getClass())).put(Check.class, new Check(context));
        }
    }

    /**
     * JUnit closes a stored value after all callbacks, including the one that closes {@code @AutoClose} fields. The older
     * JUnit of Spring Boot 3 needs the deprecated interface for that.
     */
    @SuppressWarnings("deprecation")
    private final class Check implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        private final Set<T> earlier = Set.copyOf(open());
        private final String testClass;
        private final Duration grace;

        Check(ExtensionContext context) {
            testClass = context.getRequiredTestClass().getSimpleName();
            grace = context.getConfigurationParameter(GRACE, Duration::parse).orElse(GRACE_DEFAULT);
        }

        @Override
        public void close() {
            if (openBesides(earlier).isEmpty()) {
                return;
            }
            try {
                await().atMost(grace)
                        .pollInSameThread()
                        .until(() -> openBesides(earlier).isEmpty());
            } catch (ConditionTimeoutException stillOpen) {
                failFor(openBesides(earlier), testClass);
            }
        }
    }

    private void failFor(Set<T> leaked, String testClass) {
        List<String> descriptions = leaked.stream().map(this::describe).sorted().toList();
        leaked.forEach(this::close);
        if (!leaked.isEmpty()) {
            throw new AssertionError(testClass + " has left open:\n" + String.join("\n", descriptions));
        }
    }

    private Set<T> openBesides(Set<?> earlier) {
        Set<T> opened = new HashSet<>(open());
        opened.removeIf(earlier::contains);
        return opened;
    }
}
