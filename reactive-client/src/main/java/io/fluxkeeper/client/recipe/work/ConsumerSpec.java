package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.core.layout.QueueLayout;
import org.jspecify.annotations.Nullable;

/**
 * What a consumer takes from a queue.
 *
 * @param name the name that others see, or null
 * @param untilEmpty whether the consumer ends when the queue is empty. It then never creates the queue
 */
public record ConsumerSpec(QueueLayout queue, @Nullable String name, int concurrency, boolean untilEmpty) {
    @Override
    public String toString() {
        return "a consumer of " + queue.path();
    }
}
