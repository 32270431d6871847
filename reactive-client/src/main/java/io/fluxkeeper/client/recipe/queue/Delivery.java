package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.recipe.lock.Fence;
import java.util.function.UnaryOperator;

/** One attempt at an element of a {@link SharedQueue}. */
public final class Delivery<T> {
    private final T value;
    private final int failures;
    private final Fence fence;

    Delivery(T value, int failures, Fence fence) {
        this.value = value;
        this.failures = failures;
        this.fence = fence;
    }

    public T value() {
        return value;
    }

    /** The number of earlier failed attempts. */
    public int failures() {
        return failures;
    }

    /** Guards writes during the work: they are rejected once this attempt has ended or lost the element. */
    public Fence fence() {
        return fence;
    }

    /**
     * Adds writes to the transaction that removes the element, so that they are applied exactly once. They are dropped if
     * the work fails or is cancelled. If the service rejects one of them, the attempt counts as failed.
     *
     * @throws IllegalStateException if the work has already completed
     */
    public void onCommit(UnaryOperator<MultiBuilder> operations) {
        Fence.onCommit(fence, operations);
    }
}
