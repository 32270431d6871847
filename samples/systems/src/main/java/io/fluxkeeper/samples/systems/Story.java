package io.fluxkeeper.samples.systems;

import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.Callable;

/** Runs a sample: prints its progress with the elapsed seconds, and exits the process with its result. */
public final class Story {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final PrintStream out;
    private final long startNanos = System.nanoTime();

    private Story(PrintStream out) {
        this.out = out;
    }

    /** The body of a sample. */
    @FunctionalInterface
    public interface Plot {
        /**
         * Runs the sample's steps and checks.
         *
         * @throws Exception if a check fails; the message says which
         */
        void run(Story story) throws Exception;
    }

    /**
     * Runs the sample and exits this process, with code 0 if all checks pass and 1 otherwise.
     *
     * @param atMost the overall timeout, after which the sample fails
     */
    public static void tell(String name, Duration atMost, Plot plot) {
        Thread guard = new Thread(() -> endAfter(name, atMost), "guard");
        guard.setDaemon(true);
        guard.start();
        try {
            plot.run(new Story(System.out));
            System.exit(0);
        } catch (Exception failed) {
            System.err.println(name + ": failed: " + (failed.getMessage() == null ? failed : failed.getMessage()));
            System.exit(1);
        }
    }

    private static void endAfter(String name, Duration atMost) {
        try {
            Thread.sleep(atMost.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return;
        }
        System.err.println(name + ": failed: timed out after " + atMost.toSeconds() + " s");
        System.exit(1);
    }

    /** Prints a line, prefixed with the elapsed time. */
    public void say(String format, Object... args) {
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        out.printf("%4d s  %s%n", seconds, String.format(format, args));
    }

    /** Prints an indented continuation line. */
    public void detail(String format, Object... args) {
        out.printf("          %s%n", String.format(format, args));
    }

    /**
     * Polls a condition until it holds.
     *
     * @param what describes the condition in the timeout message
     * @param condition the condition to poll; an exception counts as false
     */
    public static void await(String what, Duration timeout, Callable<Boolean> condition) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        String last = "";
        do {
            try {
                if (condition.call()) {
                    return;
                }
                last = "";
            } catch (InterruptedException interrupted) {
                throw interrupted;
            } catch (Exception notYet) {
                last = "; last error: " + notYet.getMessage();
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        } while (System.nanoTime() - end < 0);
        throw new IllegalStateException("timed out after " + timeout.toSeconds() + " s waiting until " + what + last);
    }

    /**
     * Fails the sample unless the condition holds.
     *
     * @throws IllegalStateException with the formatted message if the condition is false
     */
    public static void check(boolean condition, String format, Object... args) {
        if (!condition) {
            throw new IllegalStateException(String.format(format, args));
        }
    }
}
