package io.fluxkeeper.server.peer;

import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Lets a test step the wall clock that Reactor and RSocket read, which is that of {@link Schedulers#parallel}. It
 * affects the whole JVM until closed. Elapsed time is unaffected.
 */
public final class SteppedClock implements AutoCloseable {
    private final AtomicLong offsetMillis = new AtomicLong();

    public SteppedClock() {
        Schedulers.setFactory(new Schedulers.Factory() {
            @Override
            public Scheduler newParallel(int parallelism, ThreadFactory threads) {
                return new Stepped(Schedulers.Factory.super.newParallel(parallelism, threads));
            }
        });
    }

    /** Steps the clock forward or back. */
    public void step(Duration by) {
        offsetMillis.addAndGet(by.toMillis());
    }

    @Override
    public void close() {
        Schedulers.resetFactory();
    }

    private final class Stepped implements Scheduler {
        private final Scheduler real;

        Stepped(Scheduler real) {
            this.real = real;
        }

        @Override
        public long now(TimeUnit unit) {
            return unit.convert(System.currentTimeMillis() + offsetMillis.get(), TimeUnit.MILLISECONDS);
        }

        @Override
        public Disposable schedule(Runnable task) {
            return real.schedule(task);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return real.schedule(task, delay, unit);
        }

        @Override
        public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
            return real.schedulePeriodically(task, delay, period, unit);
        }

        @Override
        public Worker createWorker() {
            return real.createWorker();
        }

        @Override
        public void dispose() {
            real.dispose();
        }
    }
}
