package io.fluxkeeper.client.recipe.task;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/**
 * The definition of a run (one batch of {@link Tasks}).
 *
 * @param pages the number of slices into which the tasks are split for assignment to workers
 * @param attempts the maximum number of attempts per task
 * @param submission a random id in the path of this run's inputs, so that they are not confused with inputs left behind
 *     by an interrupted submission
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Plan(int tasks, int pages, int attempts, String submission) {
    /** The number of a page's first task. For {@code page == pages}, the total number of tasks. */
    int firstOf(int page) {
        return (int) ((long) page * tasks / pages);
    }
}
