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
 * Fails a run for errors that would not reach the scenario: a failed assertion in a subscriber or an operator, and an
 * unchecked exception that no subscriber handles. Reactor's hooks are global, so other threads keep their behaviour.
 */
final class SwallowedErrors {
    private static final Logger LOG = LoggerFactory.getLogger(SwallowedErrors.class);
    private static final String KEY = SwallowedErrors.class.getName();

    private SwallowedErrors() {}

    /** Installs the hooks until the result is disposed of. */
    static Disposable reportTo(ThreadLocal<Timeline> runs) {
        Consumer<Throwable> before = droppedErrorHook();
        Hooks.onOperatorError(KEY, (error, value) -> {
            Timeline run = runs.get();
            if (run != null && error instanceof AssertionError) {
                fail(run, error);
            }
            // Reactor does this only while there is no hook.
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

    /** A call whose result is ignored may well fail during the injected faults. */
    private static boolean isBug(Throwable error) {
        return error instanceof RuntimeException && !(error instanceof FluxkeeperException);
    }

    private static void fail(Timeline run, Throwable error) {
        run.fail("a callback of " + run.current().machine() + " has failed", error);
    }

    /** Reactor can only remove all such hooks at once, and has no getter with which to save the application's. */
    @SuppressWarnings("unchecked")
    private static @Nullable Consumer<Throwable> droppedErrorHook() {
        try {
            Field hook = Hooks.class.getDeclaredField("onErrorDroppedHook");
            hook.setAccessible(true);
            return (Consumer<Throwable>) hook.get(null);
        } catch (ReflectiveOperationException | RuntimeException otherReactor) {
            LOG.warn("Hooks.onErrorDropped will be reset after the simulation: {}", otherReactor.toString());
            return null;
        }
    }
}
