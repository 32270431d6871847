package io.fluxkeeper.client.support;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.CoreSubscriber;
import reactor.core.Exceptions;
import reactor.core.Scannable;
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

    static {
        Schedulers.onScheduleHook(RunningWork.class.getName(), RunningWork::onSchedule);
    }

    private final Consumer<Throwable> onFailure;
    private final ContextView context;
    private final @Nullable RunningWork outer;
    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile boolean cancelled;
    private volatile boolean terminated;

    /** @param context that of the work's subscriber */
    RunningWork(ContextView context, Consumer<Throwable> onFailure) {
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
                run(RunningWork.this, () -> work.subscribe(new Boundary<T>(actual, added)));
            }
        };
    }

    private final class Boundary<T> extends SignalRelay<T> {
        private final Context inner;

        Boundary(CoreSubscriber<? super T> actual, ContextView added) {
            super(actual);
            inner = actual.currentContext().putAll(added).put(RunningWork.class, RunningWork.this);
        }

        @Override
        public Context currentContext() {
            return inner;
        }

        @Override
        void relay(@Nullable T value, Runnable signal) {
            if (value == null) {
                terminated = true;
            }
            run(outer, signal);
        }

        @Override
        public void request(long n) {
            run(RunningWork.this, () -> super.request(n));
        }

        @Override
        public void cancel() {
            cancelled = true;
            super.cancel();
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
        RunningWork work = current();
        return work == null ? task : () -> work.runTask(task);
    }

    private void runTask(Runnable task) {
        try {
            run(this, () -> WorkThreads.run(context, task));
        } catch (LinkageError | VirtualMachineError fatal) {
            RunningWork broken = brokenBy(task);
            if (broken != null) {
                broken.fail(fatal);
            }
            throw fatal; // the application's handler for uncaught exceptions may want to exit
        }
    }

    /** A task that names its subscriber may belong to a separate subscription, which this work has only started. */
    private @Nullable RunningWork brokenBy(Runnable task) {
        try {
            Object served = task instanceof CoreSubscriber<?>
                    ? task
                    : Scannable.from(task).scanUnsafe(Scannable.Attr.ACTUAL);
            return served instanceof CoreSubscriber<?> subscriber ? of(subscriber.currentContext()) : this;
        } catch (RuntimeException | StackOverflowError unknown) {
            return this;
        }
    }
}
