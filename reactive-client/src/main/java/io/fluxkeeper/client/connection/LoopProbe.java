package io.fluxkeeper.client.connection;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether one event loop is blocked, by giving it a task and looking at its thread while the task has not run. It
 * counts looks instead of time, so a pause of the whole process is not blamed on whatever code was running.
 */
final class LoopProbe {
    /** So many looks at a thread that waits show that it is blocked. */
    static final int WAITING_LOOKS = 3;

    /** A thread that computes gets longer, since a busy machine looks the same. */
    static final int BUSY_LOOKS = 20;

    /** The same place is not reported again for so many looks. */
    static final int QUIET_LOOKS = 600;

    /** Java calls a thread runnable while it waits in these. */
    private static final Set<String> WAITING_CLASSES = Set.of("sun.nio.ch.NioSocketImpl", "java.net.InetAddress");

    /** Slow when a process starts, and nobody's mistake. */
    private static final Set<String> LOADING_METHODS = Set.of("loadClass", "<clinit>", "linkCallSite");

    private static final Pattern JDK_OR_REACTOR = Pattern.compile("(javax?|jdk|sun|reactor)\\..*");

    private final Executor loop;
    private final Thread thread;
    private volatile boolean answered = true;
    private int waitingLooks;
    private int busyLooks;
    private int quietLooks;
    private @Nullable StackTraceElement reported;

    /** @param place the innermost call outside the JDK and Reactor */
    record Blockage(String thread, StackTraceElement place, List<StackTraceElement> stack) {}

    LoopProbe(Executor loop, Thread thread) {
        this.loop = loop;
        this.thread = thread;
    }

    /** Called at regular intervals, by one thread. @return null unless there is something new to report */
    @Nullable Blockage look() {
        quietLooks = Math.max(0, quietLooks - 1);
        if (answered) {
            ask();
            return null;
        }
        if (isBlocked()) {
            return null; // still, as was found before
        }
        List<StackTraceElement> stack = List.of(thread.getStackTrace());
        if (stack.isEmpty() || stack.stream().anyMatch(call -> LOADING_METHODS.contains(call.getMethodName()))) {
            return null;
        }
        busyLooks++;
        if (thread.getState() != Thread.State.RUNNABLE
                || stack.stream().anyMatch(call -> WAITING_CLASSES.contains(call.getClassName()))) {
            waitingLooks++;
        }
        return isBlocked() && !answered ? unlessKnown(stack) : null;
    }

    private boolean isBlocked() {
        return waitingLooks >= WAITING_LOOKS || busyLooks >= BUSY_LOOKS;
    }

    private void ask() {
        waitingLooks = 0;
        busyLooks = 0;
        answered = false;
        try {
            loop.execute(() -> answered = true);
        } catch (RejectedExecutionException shutDown) {
            answered = true; // a loop that has ended is not blocked
        }
    }

    private @Nullable Blockage unlessKnown(List<StackTraceElement> stack) {
        StackTraceElement place = stack.stream()
                .filter(call -> !JDK_OR_REACTOR.matcher(call.getClassName()).matches())
                .findFirst()
                .orElse(stack.get(0));
        if (quietLooks > 0 && place.equals(reported)) {
            return null;
        }
        reported = place;
        quietLooks = QUIET_LOOKS;
        return new Blockage(thread.getName(), place, stack);
    }
}
