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
 * @param grace how long running work may go on when the consumer drains
 * @param untilEmpty whether the consumer ends when the queue is empty. It then never creates the queue
 */
public record ConsumerSpec(
        ZnodePath recipe,
        QueueLayout queue,
        @Nullable String name,
        int concurrency,
        Duration grace,
        boolean untilEmpty) {
    /** The default number of jobs at a time, per unit of a worker's weight. */
    private static final int CONCURRENCY = 8;

    public ConsumerSpec {
        concurrency = Math.min(concurrency, RecipeOperation.CLAIMS_MAX);
    }

    public static ConsumerSpec ofQueue(QueueLayout queue, int concurrency) {
        return new ConsumerSpec(queue.path(), queue, null, concurrency, Duration.ZERO, false);
    }

    public static ConsumerSpec ofQueue(QueueLayout queue, Worker worker) {
        return new ConsumerSpec(queue.path(), queue, worker.name(), concurrencyOf(worker), worker.grace(), false);
    }

    public static ConsumerSpec ofRun(ZnodePath run, QueueLayout queue, Worker worker) {
        return new ConsumerSpec(run, queue, worker.name(), concurrencyOf(worker), worker.grace(), true);
    }

    public static boolean hasLimit(Worker worker) {
        return worker.concurrency() != Integer.MAX_VALUE;
    }

    public static int concurrencyOf(Worker worker) {
        return hasLimit(worker) ? worker.concurrency() : CONCURRENCY * worker.weight();
    }

    @Override
    public String toString() {
        return "a consumer of " + queue.path();
    }
}
