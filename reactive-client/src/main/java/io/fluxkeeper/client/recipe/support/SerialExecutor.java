package io.fluxkeeper.client.recipe.support;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Runs tasks serially in submission order, on whichever submitting thread finds no task running. Protects state shared
 * between threads without holding a lock while subscribers are called.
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

    /** An exception from one task must not prevent later tasks from running. */
    private static void run(@Nullable Runnable task) {
        try {
            if (task != null) {
                task.run();
            }
        } catch (RuntimeException thrown) {
            Operators.onErrorDropped(thrown, Context.empty());
        }
    }
}
