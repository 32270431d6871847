package io.fluxkeeper.client.support;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Scannable;
import reactor.core.publisher.Mono;

/**
 * A task of a Reactor scheduler, or a call into a recipe's work, that a thread is executing. Reactive Streams does not wait for
 * such code when it cancels, so work that ends looks here for code of its own that has yet to return. Thread-safe.
 */
public final class RunningCode {
    private static final Logger LOG = LoggerFactory.getLogger(RunningCode.class);

    /** How long code may outlast its work before the log says so. */
    private static final Duration REPORT_AFTER = Duration.ofSeconds(10);

    /** Bounded by the number of threads, times the nesting of work. */
    private static final Set<RunningCode> ALL = ConcurrentHashMap.newKeySet();

    private final Thread thread = Thread.currentThread();
    private final @Nullable RunningWork mark;
    private final @Nullable Runnable task;

    // Guarded by this object's monitor.
    private @Nullable RunningWork owner;
    private boolean resolved;
    private boolean named;
    private boolean returned;
    private @Nullable List<Runnable> atReturn;

    private RunningCode(@Nullable RunningWork mark, @Nullable Runnable task) {
        this.mark = mark;
        this.owner = mark;
        this.task = task;
    }

    /**
     * Registers code that begins on this thread. The caller must call {@link #returned}.
     *
     * @param mark the work whose code has scheduled the task or is being called
     * @param task null for a call
     */
    public static RunningCode begin(@Nullable RunningWork mark, @Nullable Runnable task) {
        RunningCode code = new RunningCode(mark, task);
        ALL.add(code);
        return code;
    }

    static void forEach(Consumer<RunningCode> action) {
        if (!ALL.isEmpty()) {
            ALL.forEach(action);
        }
    }

    /** Whether some work cannot stop before this thread has returned from what it is doing. */
    static boolean isWorkOnThisThread() {
        return ALL.stream().anyMatch(code -> code.isOnThisThread() && code.starter() != null);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isOnThisThread() {
        return thread == Thread.currentThread();
    }

    boolean isCall() {
        return task == null;
    }

    /**
     * A task that names its subscriber belongs to that subscriber's work, whichever thread has scheduled it. The answer is put off
     * until it is needed, because reading a context takes one stack frame for each operator downstream.
     */
    synchronized @Nullable RunningWork owner() {
        if (!resolved && task != null) {
            resolved = true;
            try {
                Object served = task instanceof CoreSubscriber<?>
                        ? task
                        : Scannable.from(task).scanUnsafe(Scannable.Attr.ACTUAL);
                if (served instanceof CoreSubscriber<?> subscriber) {
                    owner = RunningWork.of(subscriber.currentContext());
                    named = true;
                }
            } catch (RuntimeException | StackOverflowError unreadable) {
                LOG.debug(
                        "a task's context cannot be read, so it counts as code of the work that scheduled it",
                        unreadable);
            }
        }
        return owner;
    }

    /** Returns the work that has scheduled this task, unless its subscriber belongs to other work. */
    @Nullable RunningWork starter() {
        RunningWork served = owner();
        return served == null ? mark : served;
    }

    /** Whether this task serves a subscriber within some work. Any other task may be meant to outlast the work that started it. */
    synchronized boolean servesWork() {
        return owner() != null && named;
    }

    /** Runs the action when the code has returned, or at once if it has. */
    void atReturn(Runnable action) {
        synchronized (this) {
            if (!returned) {
                atReturn = atReturn == null ? new ArrayList<>(2) : atReturn;
                atReturn.add(action);
                return;
            }
        }
        action.run();
    }

    void reportIfStuck(Object held) {
        Disposable timer = Mono.delay(REPORT_AFTER).subscribe(_ -> {
            Throwable where = new IllegalStateException("stack trace of the running code");
            where.setStackTrace(thread.getStackTrace());
            LOG.warn(
                    "{} is kept until thread {} returns from the work, which has already ended or been cancelled",
                    held,
                    thread.getName(),
                    where);
        });
        atReturn(timer::dispose);
    }

    /** Stays registered during the actions, which may run the code of enclosing work. */
    public void returned() {
        try {
            for (List<Runnable> actions = takeActions(); actions != null; actions = takeActions()) {
                actions.forEach(Runnable::run);
            }
        } finally {
            ALL.remove(this);
        }
    }

    private synchronized @Nullable List<Runnable> takeActions() {
        List<Runnable> actions = atReturn;
        atReturn = null;
        returned = actions == null;
        return actions;
    }

    /** An identity hash would cost each task a call into the JVM. */
    @Override
    public int hashCode() {
        return Long.hashCode(thread.threadId());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }
}
