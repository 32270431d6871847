package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.RecipeException;

/** A batch of {@link Tasks} has finished, but some of the tasks failed permanently. */
public final class TaskFailedException extends RecipeException {
    private static final long serialVersionUID = 1L;

    private final int task;

    TaskFailedException(int task, int others, String why) {
        super("task " + task + (others == 0 ? "" : " and " + others + " more") + " failed: " + why, null);
        this.task = task;
    }

    /** The number of the first failed task. */
    public int task() {
        return task;
    }
}
