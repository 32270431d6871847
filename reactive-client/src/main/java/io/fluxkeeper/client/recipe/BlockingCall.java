package io.fluxkeeper.client.recipe;

import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.client.support.BlockingContext;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.OwnThread;
import io.fluxkeeper.client.support.WorkThreads;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;

/**
 * Runs one subscription to {@link Work#blocking} on a dedicated thread. A shared pool is not used, because work on a
 * partition may run forever and would starve other partitions. The recipe's concurrency bounds the number of threads.
 */
final class BlockingCall<T> {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingCall.class);

    private final Callable<? extends @Nullable T> work;
    private final MonoSink<T> sink;
    private @Nullable Thread running;
    private boolean cancelled;

    BlockingCall(Callable<? extends @Nullable T> work, MonoSink<T> sink) {
        this.work = work;
        this.sink = sink;
    }

    void start() {
        sink.onCancel(this::cancel);
        Scheduler thread = OwnThread.named("fluxkeeper-work");
        thread.schedule(() -> {
            try {
                WorkThreads.run(sink.contextView(), this::run);
            } finally {
                thread.dispose();
                Thread.interrupted(); // disposing interrupts this thread, on which the recipe goes on
            }
        });
    }

    private void run() {
        Disposable hold = WorkScope.holdIn(sink.contextView());
        if (hold == null) {
            return;
        }
        T result = null;
        Throwable failure = null;
        try {
            result = begin() ? BlockingContext.<T>call(sink.contextView(), work) : null;
        } catch (Throwable thrown) {
            failure = thrown;
        }
        boolean wanted = end();
        hold.dispose();

        if (failure == null) {
            sink.success(result);
        } else if (wanted) {
            sink.error(FatalErrors.ordinary(failure));
        } else if (!(Exceptions.unwrap(failure) instanceof InterruptedException)) {
            LOG.warn("blocking work failed after it was cancelled", failure);
        }
    }

    private synchronized boolean begin() {
        running = Thread.currentThread();
        return !cancelled;
    }

    private synchronized boolean end() {
        running = null;
        Thread.interrupted(); // the interrupt was meant for the work, not for the subscribers that run next
        return !cancelled;
    }

    private synchronized void cancel() {
        cancelled = true;
        if (running != null) {
            running.interrupt();
        }
    }
}
