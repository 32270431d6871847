package io.fluxkeeper.testing.simulated;

import io.netty.channel.AbstractEventLoop;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * A simulated process: one event loop on the timeline, which replaces all of the process's threads. It can be paused
 * and killed.
 */
final class VirtualLoop extends AbstractEventLoop {
    private final Timeline timeline;
    private final String machine;

    /**
     * The tasks that became due while the process was paused. The queue needs no limit: it holds only the process's
     * timers and incoming messages, and senders stop sending once they time out.
     */
    private final ArrayDeque<Runnable> overdue = new ArrayDeque<>();

    private int pauses;
    private boolean dead;

    VirtualLoop(Timeline timeline, String machine) {
        this.timeline = timeline;
        this.machine = machine;
    }

    /** Returns the machine's network name, which stays the same when the process restarts. */
    String machine() {
        return machine;
    }

    boolean isRunning() {
        return !dead && pauses == 0;
    }

    /** Kills the process; none of its tasks runs after this. */
    void kill() {
        dead = true;
        overdue.clear();
    }

    void pause(Duration length) {
        timeline.after(Timeline.nanosOf(length), this::resume);
        timeline.note(machine + " pauses for " + length.toMillis() + " ms");
        pauses++;
    }

    private void resume() {
        pauses--;
        while (isRunning() && !overdue.isEmpty()) {
            run(overdue.remove());
        }
    }

    /** Runs the task immediately; defers it if the process is paused, and drops it if the process is dead. */
    void run(Runnable task) {
        if (isRunning()) {
            timeline.runIn(this, task);
        } else if (!dead) {
            overdue.add(task);
        }
    }

    /** Schedules a task that cannot be cancelled. */
    void after(long delayNanos, Runnable task) {
        timeline.after(delayNanos, () -> run(task));
    }

    @Override
    public void execute(Runnable task) {
        timeline.soon(() -> run(task));
    }

    @Override
    public VirtualTimer schedule(Runnable task, long delay, TimeUnit unit) {
        return new VirtualTimer(task, unit.toNanos(delay));
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return timeline.current() == this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Deprecated
    @Override
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public boolean isShuttingDown() {
        return dead;
    }

    @Override
    public boolean isShutdown() {
        return dead;
    }

    @Override
    public boolean isTerminated() {
        return dead;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return dead;
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        return terminationFuture();
    }

    @Override
    public Future<?> terminationFuture() {
        return newFailedFuture(
                new UnsupportedOperationException("not supported: the simulation manages process termination"));
    }

    @Deprecated
    @Override
    public void shutdown() {
        kill();
    }

    /** A virtual timer that serves as both a Netty {@code ScheduledFuture} and a Reactor {@code Disposable}. */
    final class VirtualTimer extends DefaultPromise<@Nullable Void>
            implements ScheduledFuture<@Nullable Void>, Disposable {
        private final long dueNanos;
        private final Disposable event;

        private VirtualTimer(Runnable task, long delayNanos) {
            super(VirtualLoop.this);
            dueNanos = timeline.nanos() + delayNanos;
            event = timeline.after(delayNanos, () -> run(() -> fire(task)));
        }

        private void fire(Runnable task) {
            if (setUncancellable()) { // the timer may have been cancelled during a pause
                task.run();
                trySuccess(null);
            }
        }

        @Override
        public boolean cancel(boolean interrupt) {
            event.dispose();
            return super.cancel(interrupt);
        }

        @Override
        public void dispose() {
            cancel(false);
        }

        @Override
        public boolean isDisposed() {
            return isDone();
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - timeline.nanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
