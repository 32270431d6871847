package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a consumer takes from a queue.
 *
 * @param recipe the queue or run that the application knows
 * @param name the name that others see, or null
 * @param concurrencyMax up to this many jobs run at a time if they are slow
 * @param grace how long running work may go on when the consumer drains
 * @param untilEmpty whether the consumer ends when the queue is empty. It then never creates the queue
 */
public record ConsumerSpec(
        ZnodePath recipe,
        QueueLayout queue,
        @Nullable String name,
        int concurrency,
        int concurrencyMax,
        Duration grace,
        boolean untilEmpty) {
    /** The default number of jobs at a time, per unit of a worker's weight. */
    private static final int CONCURRENCY = 8;

    /** Up to 0.4.0, a worker without a limit ran this many tasks at a time. Tasks that wait for each other depend on that. */
    private static final int SLOW_TASKS_MAX = 200;

    public ConsumerSpec {
        concurrency = Math.min(concurrency, RecipeOperation.CLAIMS_MAX);
        concurrencyMax = Math.max(concurrency, concurrencyMax);
    }

    public static ConsumerSpec ofQueue(QueueLayout queue, int concurrency) {
        return new ConsumerSpec(queue.path(), queue, null, concurrency, 0, Duration.ZERO, false);
    }

    public static ConsumerSpec ofQueue(QueueLayout queue, Worker worker) {
        return new ConsumerSpec(queue.path(), queue, worker.name(), concurrencyOf(worker), 0, worker.grace(), false);
    }

    public static ConsumerSpec ofRun(ZnodePath run, QueueLayout queue, Worker worker) {
        return new ConsumerSpec(
                run,
                queue,
                worker.name(),
                concurrencyOf(worker),
                hasLimit(worker) ? 0 : SLOW_TASKS_MAX,
                worker.grace(),
                true);
    }

    private static boolean hasLimit(Worker worker) {
        return worker.concurrency() != Integer.MAX_VALUE;
    }

    private static int concurrencyOf(Worker worker) {
        return hasLimit(worker) ? worker.concurrency() : CONCURRENCY * worker.weight();
    }

    @Override
    public String toString() {
        return "a consumer of " + queue.path();
    }
}
