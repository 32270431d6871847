package io.fluxkeeper.testing.simulated;

import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Runs Reactor tasks in the process that created this worker, so that they are paused and killed with it. */
final class VirtualWorker implements Scheduler.Worker {
    private final Timeline timeline;
    private final VirtualLoop process;
    private boolean disposed;

    VirtualWorker(Timeline timeline) {
        this.timeline = timeline;
        this.process = timeline.current();
    }

    @Override
    public Disposable schedule(Runnable task) {
        return schedule(task, 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        Runnable decorated = Schedulers.onSchedule(task);
        Runnable unlessDisposed = () -> {
            if (!disposed) {
                decorated.run();
            }
        };
        return process.schedule(unlessDisposed, delay, unit);
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
        Disposable.Swap next = Disposables.swap();
        repeat(task, timeline.nanos() + unit.toNanos(delay), unit.toNanos(period), next);
        return next;
    }

    /**
     * Repeats the task at a fixed rate. As with real schedulers, the executions that a paused process has missed run
     * one after another when the process resumes.
     */
    private void repeat(Runnable task, long dueNanos, long periodNanos, Disposable.Swap next) {
        Runnable once = () -> {
            task.run();
            repeat(task, dueNanos + periodNanos, periodNanos, next);
        };
        next.replace(schedule(once, dueNanos - timeline.nanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    public void dispose() {
        disposed = true;
    }

    @Override
    public boolean isDisposed() {
        return disposed;
    }
}
