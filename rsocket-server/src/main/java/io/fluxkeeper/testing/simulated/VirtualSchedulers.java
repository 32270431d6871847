package io.fluxkeeper.testing.simulated;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Makes Reactor's schedulers use virtual time on the threads that run a simulation. Reactor has one factory per JVM, so
 * this factory delegates to the original schedulers on all other threads.
 */
final class VirtualSchedulers implements Schedulers.Factory {
    private static final ThreadLocal<Timeline> OF_THREAD = new ThreadLocal<>();

    /** The number of simulation runs in progress in this JVM. The class lock guards all mutable static fields. */
    private static int runs;

    private static Schedulers.@Nullable Snapshot before;
    private static Disposable errorHooks = Disposables.disposed();

    static {
        // Make block() throw: it would deadlock the simulation's only thread.
        Schedulers.registerNonBlockingThreadPredicate(
                thread -> thread == Thread.currentThread() && OF_THREAD.get() != null);
    }

    private final Scheduler parallel = new Switch(Schedulers.parallel());
    private final Scheduler single = new Switch(Schedulers.single());
    private final Scheduler elastic = new Switch(Schedulers.boundedElastic());

    /**
     * True while {@link #use} is installing this factory. Any thread may make Reactor create its shared schedulers
     * during that time, so the factory then returns a {@link Switch} on every thread.
     */
    private volatile boolean installing = true;

    private VirtualSchedulers() {}

    /** Enables virtual time on the calling thread, until the result is disposed of. */
    static synchronized Disposable use(Timeline timeline) {
        if (runs == 0) {
            VirtualSchedulers factory = new VirtualSchedulers();
            before = Schedulers.setFactoryWithSnapshot(factory);
            Schedulers.parallel();
            Schedulers.single();
            Schedulers.boundedElastic();
            factory.installing = false;
            errorHooks = SwallowedErrors.reportTo(OF_THREAD);
        }
        runs++;
        OF_THREAD.set(timeline);
        return VirtualSchedulers::leave;
    }

    private static synchronized void leave() {
        OF_THREAD.remove();
        if (--runs == 0) {
            Schedulers.resetFrom(before);
            errorHooks.dispose();
        }
    }

    private boolean switches() {
        return installing || OF_THREAD.get() != null;
    }

    @Override
    public Scheduler newParallel(int parallelism, ThreadFactory threads) {
        return switches() ? parallel : Schedulers.Factory.super.newParallel(parallelism, threads);
    }

    @Override
    public Scheduler newSingle(ThreadFactory threads) {
        return switches() ? single : Schedulers.Factory.super.newSingle(threads);
    }

    @Override
    public Scheduler newBoundedElastic(int threadsMax, int tasksMax, ThreadFactory threads, int idleSeconds) {
        return switches()
                ? elastic
                : Schedulers.Factory.super.newBoundedElastic(threadsMax, tasksMax, threads, idleSeconds);
    }

    @Override
    public Scheduler newThreadPerTaskBoundedElastic(int threadsMax, int tasksMax, ThreadFactory threads) {
        return switches()
                ? elastic
                : Schedulers.Factory.super.newThreadPerTaskBoundedElastic(threadsMax, tasksMax, threads);
    }

    /** A scheduler that is virtual on a simulation's thread, and real on any other. */
    private record Switch(Scheduler real) implements Scheduler {
        @Override
        public Disposable schedule(Runnable task) {
            return OF_THREAD.get() == null
                    ? real.schedule(task)
                    : createWorker().schedule(task);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return OF_THREAD.get() == null
                    ? real.schedule(task, delay, unit)
                    : createWorker().schedule(task, delay, unit);
        }

        @Override
        public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
            return OF_THREAD.get() == null
                    ? real.schedulePeriodically(task, delay, period, unit)
                    : createWorker().schedulePeriodically(task, delay, period, unit);
        }

        @Override
        public long now(TimeUnit unit) {
            Timeline timeline = OF_THREAD.get();
            if (timeline == null) {
                return real.now(unit);
            }
            return unit == TimeUnit.NANOSECONDS
                    ? timeline.nanos()
                    : unit.convert(timeline.millis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public Scheduler.Worker createWorker() {
            Timeline timeline = OF_THREAD.get();
            return timeline == null ? real.createWorker() : new VirtualWorker(timeline);
        }
    }
}
