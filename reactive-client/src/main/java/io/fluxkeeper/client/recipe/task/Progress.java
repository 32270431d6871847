package io.fluxkeeper.client.recipe.task;

/**
 * The progress of a batch of {@link Tasks}.
 *
 * @param tasks the total number of tasks
 * @param done the number of tasks that have a result
 * @param failed the number of tasks that have used up their attempts
 */
public record Progress(int tasks, int done, int failed) {
    /** Whether nothing is left to do. */
    public boolean isOver() {
        return done + failed == tasks;
    }
}
