package io.fluxkeeper.client.support;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * One subscription to a recipe's work. A thread is marked with it while it runs the work's code, and the tasks and calls that a
 * marked thread starts inherit the mark. The Reactor context cannot serve that purpose, because reading it takes one stack frame
 * for each operator downstream, and a recursive loop adds operators without limit. Thread-safe.
 */
public final class RunningWork {
    private static final ThreadLocal<@Nullable RunningWork> MARK = new ThreadLocal<>();

    /** The number of subscriptions to work in this JVM. Without any, the tasks of the application are left alone. */
    private static final AtomicInteger SUBSCRIBED = new AtomicInteger();

    static {
        Schedulers.onScheduleHook(RunningWork.class.getName(), RunningWork::onSchedule);
    }

    /** The lock, partition or claim under which work runs. Its {@code toString} names it in the log. */
    public interface Resource {
        /** Keeps the resource until the result is disposed. Returns null if it has already been given up. */
        @Nullable Disposable hold();
    }

    private final Resource resource;
    private final Consumer<Throwable> onFailure;
    private final ContextView context;
    private final @Nullable RunningWork outer;
    private final AtomicBoolean failed = new AtomicBoolean();
    private final AtomicBoolean counted = new AtomicBoolean();
    private volatile boolean cancelled;
    private volatile boolean terminated;

    /** @param context that of the work's subscriber */
    RunningWork(ContextView context, Resource resource, Consumer<Throwable> onFailure) {
        this.resource = resource;
        this.onFailure = onFailure;
        this.context = context;
        this.outer = of(context);
    }

    /** Returns the innermost work that a subscriber with this context belongs to, or null. */
    static @Nullable RunningWork of(ContextView context) {
        return context.getOrDefault(RunningWork.class, null);
    }

    /** Returns the innermost work that has not ended and whose code this thread is running, or null. */
    public static @Nullable RunningWork current() {
        RunningWork work = MARK.get();
        while (work != null && (work.cancelled || work.terminated)) {
            work = work.outer;
        }
        return work;
    }

    /** Runs code of the given work, or of no work, on this thread. */
    public static void run(@Nullable RunningWork work, Runnable code) {
        RunningWork before = MARK.get();
        MARK.set(work);
        try {
            code.run();
        } finally {
            MARK.set(before);
        }
    }

    /** Returns the context as it is outside this work and all that enclose it. */
    ContextView outermostContext() {
        RunningWork work = this;
        while (work.outer != null) {
            work = work.outer;
        }
        return work.context;
    }

    /**
     * Returns the work's publisher, whose code runs with this mark while its subscriber's code does not. Subscribe once.
     *
     * @param added further entries for the work's context
     */
    <T> Flux<T> mark(Publisher<T> work, ContextView added) {
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> actual) {
                counted.set(true);
                SUBSCRIBED.incrementAndGet();
                call(() -> work.subscribe(new Boundary<T>(actual, added)));
            }
        };
    }

    private void call(Runnable code) {
        if (MARK.get() == this) {
            code.run();
            return;
        }
        RunningCode running = RunningCode.begin(this, null);
        try {
            run(this, code);
        } finally {
            running.returned();
        }
    }

    /**
     * Keeps the resource until the work's code has returned on every thread.
     *
     * @param completed whether the work itself has said that it is done. A task that it has merely started, such as
     *     a poller, is then meant to go on, and the call in which it has said so is about to return
     */
    private void holdForRunningCode(boolean completed) {
        if (counted.getAndSet(false)) {
            SUBSCRIBED.decrementAndGet();
        }
        RunningCode.forEach(code -> {
            boolean awaited = encloses(code.starter())
                    && (!completed || (code.isOnThisThread() ? !code.isCall() : code.isCall() || code.servesWork()));
            Disposable hold = awaited ? resource.hold() : null;
            if (hold != null) {
                run(null, () -> code.reportIfStuck(resource));
                code.atReturn(() -> run(outer, hold::dispose));
            }
        });
    }

    private boolean encloses(@Nullable RunningWork work) {
        RunningWork at = work;
        while (at != null && at != this) {
            at = at.outer;
        }
        return at != null;
    }

    private final class Boundary<T> extends SignalRelay<T> {
        private final Context inner;
        private boolean completes = true;

        Boundary(CoreSubscriber<? super T> actual, ContextView added) {
            super(actual);
            inner = actual.currentContext().putAll(added).put(RunningWork.class, RunningWork.this);
        }

        @Override
        public Context currentContext() {
            return inner;
        }

        @Override
        public void onError(Throwable failure) {
            completes = false;
            super.onError(failure);
        }

        @Override
        void relay(@Nullable T value, Runnable signal) {
            if (value == null) {
                terminated = true;
                holdForRunningCode(completes);
            }
            run(outer, signal);
        }

        @Override
        public void request(long n) {
            call(() -> super.request(n));
        }

        @Override
        public void cancel() {
            cancelled = true;
            try {
                super.cancel(); // first, so that no code begins after the search
            } finally {
                if (!terminated) {
                    holdForRunningCode(false);
                }
            }
        }
    }

    /** Fails the work if the error is fatal. Acts only once, because an error is seen several times while it unwinds the stack. */
    void fail(Throwable thrown) {
        if (!Exceptions.isJvmFatal(thrown) || failed.getAndSet(true)) {
            return;
        }
        if (cancelled && outer != null) {
            outer.fail(thrown); // for example, the outer work has taken one value, and has failed on it
        } else {
            onFailure.accept(FatalErrors.ordinary(thrown));
        }
    }

    /** Reactor calls this for every task in the JVM. */
    private static Runnable onSchedule(Runnable task) {
        // Work whose source signals on a foreign thread, as an HTTP client does, schedules its tasks without a mark.
        if (SUBSCRIBED.get() == 0) {
            return task;
        }
        RunningWork work = current();
        return () -> runTask(work, task);
    }

    private static void runTask(@Nullable RunningWork work, Runnable task) {
        RunningCode running = RunningCode.begin(work, task);
        try {
            if (work == null) {
                task.run();
            } else {
                run(work, () -> WorkThreads.run(work.context, task));
            }
        } catch (LinkageError | VirtualMachineError fatal) {
            RunningWork broken = running.owner();
            if (broken != null) {
                broken.fail(fatal);
            }
            throw fatal; // the application's handler for uncaught exceptions may want to exit
        } finally {
            running.returned();
        }
    }
}
