package io.fluxkeeper.client.recipe.support;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Runs tasks one at a time, in submission order. The executor has no thread of its own: if no task is running, the
 * submitting thread runs the queued tasks. This protects shared state without holding a lock while subscribers are
 * called.
 */
public final class SerialExecutor {
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();

    /** Runs the task now, or queues it for the thread that is currently running tasks. */
    public void execute(Runnable task) {
        waiting.add(task);
        if (count.getAndIncrement() == 0) {
            do {
                run(waiting.poll());
            } while (count.decrementAndGet() != 0);
        }
    }

    /** Runs one task and catches its exception, so that later tasks still run. */
    private static void run(@Nullable Runnable task) {
        try {
            if (task != null) {
                task.run();
            }
        } catch (RuntimeException | Error thrown) {
            Operators.onErrorDropped(thrown, Context.empty());
        }
    }
}
