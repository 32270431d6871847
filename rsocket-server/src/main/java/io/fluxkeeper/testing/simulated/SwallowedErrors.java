package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.client.FluxkeeperException;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.publisher.Hooks;

/**
 * Fails a simulation run when Reactor would otherwise hide an error from the scenario. This covers failed assertions in
 * subscribers and operators, and unchecked exceptions that no subscriber handles. Reactor's hooks are global, so these
 * hooks preserve the usual behaviour on threads outside a simulation.
 */
final class SwallowedErrors {
    private static final Logger LOG = LoggerFactory.getLogger(SwallowedErrors.class);
    private static final String KEY = SwallowedErrors.class.getName();

    private SwallowedErrors() {}

    /** Installs Reactor's error hooks. Disposing of the returned object removes them. */
    static Disposable reportTo(ThreadLocal<Timeline> runs) {
        Consumer<Throwable> before = droppedErrorHook();
        Hooks.onOperatorError(KEY, (error, value) -> {
            Timeline run = runs.get();
            if (run != null && error instanceof AssertionError) {
                fail(run, error);
            }
            // Attach the earlier error as suppressed. Reactor normally does that, but not when a hook is installed.
            if (value instanceof Throwable earlier && !earlier.equals(error)) {
                error.addSuppressed(earlier);
            }
            return error;
        });
        Hooks.onErrorDropped(dropped -> {
            boolean unhandled = Exceptions.isErrorCallbackNotImplemented(dropped);
            Throwable error = Exceptions.unwrap(unhandled ? Objects.requireNonNull(dropped.getCause()) : dropped);
            Timeline run = runs.get();
            if (run != null && (error instanceof AssertionError || unhandled && isBug(error))) {
                fail(run, error);
            } else if (before == null) {
                LOG.error("Reactor dropped an error", dropped);
            }
        });
        return () -> {
            Hooks.resetOnOperatorError(KEY);
            Hooks.resetOnErrorDropped();
            if (before != null) {
                Hooks.onErrorDropped(before);
            }
        };
    }

    /**
     * Whether an unhandled error indicates a bug. A {@code FluxkeeperException} does not, because injected faults are
     * expected to make fire-and-forget calls fail.
     */
    private static boolean isBug(Throwable error) {
        return error instanceof RuntimeException && !(error instanceof FluxkeeperException);
    }

    private static void fail(Timeline run, Throwable error) {
        run.fail("a callback of " + run.current().machine() + " has failed", error);
    }

    /**
     * Returns the application's {@code onErrorDropped} hook, or null, so that it can be restored after the simulation.
     * Reactor cannot remove one hook without removing all of them. It also has no getter for the hook, so this method
     * uses reflection.
     */
    @SuppressWarnings("unchecked")
    private static @Nullable Consumer<Throwable> droppedErrorHook() {
        try {
            Field hook = Hooks.class.getDeclaredField("onErrorDroppedHook");
            hook.setAccessible(true);
            return (Consumer<Throwable>) hook.get(null);
        } catch (ReflectiveOperationException | RuntimeException otherReactor) {
            LOG.warn(
                    "cannot save the Hooks.onErrorDropped hook, so it will be lost after the simulation: {}",
                    otherReactor.toString());
            return null;
        }
    }
}
