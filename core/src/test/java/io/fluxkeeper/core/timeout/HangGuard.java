package io.fluxkeeper.core.timeout;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Interrupts and fails a test or lifecycle method that has used five times {@link Waits#SOON} on a {@link TestClock}, and prints
 * a thread dump. It replaces JUnit's timeouts, which count real time, and obeys their switch.
 */
public final class HangGuard implements InvocationInterceptor {
    private static final String MODE = "junit.jupiter.execution.timeout.mode";
    private static final int SAMPLES_PER_LIMIT = 100;
    private static final ScheduledThreadPoolExecutor WATCHDOG = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("test-watchdog").daemon().factory());

    static {
        WATCHDOG.setRemoveOnCancelPolicy(true);
    }

    private final Duration limit;

    public HangGuard() {
        this(Waits.SOON.multipliedBy(5));
    }

    HangGuard(Duration limit) {
        this.limit = limit;
    }

    @Override
    public void interceptBeforeAllMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        guard(invocation, context);
    }

    @Override
    public void interceptBeforeEachMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        guard(invocation, context);
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        guard(invocation, context);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        guard(invocation, context);
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        guard(invocation, context);
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        guard(invocation, context);
    }

    @Override
    public <T> T interceptTestFactoryMethod(
            Invocation<T> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        return guard(invocation, context);
    }

    @Override
    public void interceptDynamicTest(
            Invocation<Void> invocation, DynamicTestInvocationContext test, ExtensionContext context) throws Throwable {
        guard(invocation, context);
    }

    private <T> T guard(Invocation<T> invocation, ExtensionContext context) throws Throwable {
        boolean disabled = context.getConfigurationParameter(MODE)
                .filter("disabled"::equals)
                .isPresent();
        return disabled ? invocation.proceed() : guard(invocation);
    }

    <T> T guard(Invocation<T> invocation) throws Throwable {
        Watch watch = new Watch();
        long periodNanos = limit.toNanos() / SAMPLES_PER_LIMIT;
        Future<?> sampling =
                WATCHDOG.scheduleWithFixedDelay(watch::sample, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
        T result = null;
        Throwable failure = null;
        try {
            result = invocation.proceed();
        } catch (Throwable thrown) {
            failure = thrown;
        }
        sampling.cancel(false);
        if (watch.end()) {
            throw new AssertionError(
                    "the test did not end within " + limit.toSeconds() + " s. For a longer run, pass -D" + MODE
                            + "=disabled",
                    failure);
        }
        if (failure != null) {
            throw failure;
        }
        return result;
    }

    private final class Watch {
        private final Thread test = Thread.currentThread();
        private final TestClock clock = new TestClock();
        private Duration nextInterrupt = limit;
        private boolean interrupted;
        private boolean ended;

        /** One interrupt may not be enough, because a test can hang again while it cleans up. */
        synchronized void sample() {
            if (!ended && clock.advanceTo(TestClock.Sample.now()).compareTo(nextInterrupt) >= 0) {
                if (!interrupted) {
                    printThreads();
                }
                interrupted = true;
                nextInterrupt = nextInterrupt.plus(limit.dividedBy(10));
                test.interrupt();
            }
        }

        /** Returns whether the test was interrupted, and clears the interrupt. */
        synchronized boolean end() {
            ended = true;
            if (interrupted) {
                Thread.interrupted();
            }
            return interrupted;
        }

        private void printThreads() {
            StringBuilder dump =
                    new StringBuilder("The test on the thread " + test.getName() + " hangs. All threads:\n");
            Thread.getAllStackTraces().forEach((thread, stack) -> {
                dump.append('"')
                        .append(thread.getName())
                        .append("\" ")
                        .append(thread.getState())
                        .append('\n');
                for (StackTraceElement frame : stack) {
                    dump.append("\tat ").append(frame).append('\n');
                }
            });
            System.err.print(dump);
        }
    }
}
