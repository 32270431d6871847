package io.fluxkeeper.client.connection;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects a blocked event loop by submitting a task and sampling the loop's thread until the task runs. It counts
 * samples rather than time, so a pause of the whole process is not blamed on the code that happened to be running.
 */
final class LoopProbe {
    /** The loop counts as blocked once its thread is found waiting in this many samples. */
    static final int WAITING_SAMPLES = 3;

    /**
     * The loop counts as blocked after this many samples even if its thread is runnable. This threshold is higher than
     * {@link #WAITING_SAMPLES}, because a runnable thread may just be waiting for a CPU on an overloaded machine.
     */
    static final int BUSY_SAMPLES = 20;

    /** After a blockage is reported, another blockage at the same stack frame is not reported for this many samples. */
    static final int QUIET_SAMPLES = 600;

    /** The JVM reports a thread as runnable while it waits for I/O in these classes. */
    private static final Set<String> WAITING_CLASSES = Set.of("sun.nio.ch.NioSocketImpl", "java.net.InetAddress");

    /**
     * A sample is ignored if its stack contains one of these methods. They load and link classes, which is slow at
     * startup but is not the application's fault.
     */
    private static final Set<String> LOADING_METHODS = Set.of("loadClass", "<clinit>", "linkCallSite");

    private static final Pattern JDK_OR_REACTOR = Pattern.compile("(javax?|jdk|sun|reactor)\\..*");

    private final Executor loop;
    private final Thread thread;
    private volatile boolean answered = true;
    private int waitingSamples;
    private int busySamples;
    private int quietSamples;
    private @Nullable StackTraceElement reported;

    /**
     * A blocked event loop.
     *
     * @param place the innermost stack frame outside the JDK and Reactor
     */
    record Blockage(String thread, StackTraceElement place, List<StackTraceElement> stack) {}

    LoopProbe(Executor loop, Thread thread) {
        this.loop = loop;
        this.thread = thread;
    }

    /**
     * Takes one sample. Called at regular intervals by one thread.
     *
     * @return a newly detected blockage, or null
     */
    @Nullable Blockage sample() {
        quietSamples = Math.max(0, quietSamples - 1);
        if (answered) {
            submitProbe();
            return null;
        }
        if (isBlocked()) {
            return null; // this blockage was already detected
        }
        List<StackTraceElement> stack = List.of(thread.getStackTrace());
        if (stack.isEmpty() || stack.stream().anyMatch(call -> LOADING_METHODS.contains(call.getMethodName()))) {
            return null;
        }
        busySamples++;
        if (thread.getState() != Thread.State.RUNNABLE
                || stack.stream().anyMatch(call -> WAITING_CLASSES.contains(call.getClassName()))) {
            waitingSamples++;
        }
        return isBlocked() && !answered ? unlessKnown(stack) : null;
    }

    private boolean isBlocked() {
        return waitingSamples >= WAITING_SAMPLES || busySamples >= BUSY_SAMPLES;
    }

    private void submitProbe() {
        waitingSamples = 0;
        busySamples = 0;
        answered = false;
        try {
            loop.execute(() -> answered = true);
        } catch (RejectedExecutionException shutDown) {
            answered = true; // a loop that has shut down is not blocked
        }
    }

    private @Nullable Blockage unlessKnown(List<StackTraceElement> stack) {
        StackTraceElement place = stack.stream()
                .filter(call -> !JDK_OR_REACTOR.matcher(call.getClassName()).matches())
                .findFirst()
                .orElse(stack.get(0));
        if (quietSamples > 0 && place.equals(reported)) {
            return null;
        }
        reported = place;
        quietSamples = QUIET_SAMPLES;
        return new Blockage(thread.getName(), place, stack);
    }
}
