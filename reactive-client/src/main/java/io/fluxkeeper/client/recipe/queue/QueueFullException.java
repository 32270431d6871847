package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.client.RecipeException;

/** The element was not added because the queue is at capacity. */
public final class QueueFullException extends RecipeException {
    private static final long serialVersionUID = 1L;

    /** @param failed the number of dead-lettered elements, which count towards the capacity */
    QueueFullException(String path, int capacity, int failed) {
        super(
                "the queue " + path + " is full: it has " + capacity + " elements"
                        + (failed == 0 ? "" : ", " + failed + " of which have failed"),
                null);
    }
}
