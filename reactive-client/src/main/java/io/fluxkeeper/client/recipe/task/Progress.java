package io.fluxkeeper.client.recipe.task;

/**
 * The progress of a run.
 *
 * @param tasks the total number of tasks
 * @param done the number that have a result
 * @param failed the number that have used up their attempts
 */
public record Progress(int tasks, int done, int failed) {
    /** Whether nothing is left to do. */
    public boolean isOver() {
        return done + failed == tasks;
    }
}
