package io.fluxkeeper.client.recipe.task;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/**
 * The definition of a run (one batch of {@link Tasks}).
 *
 * @param pages the number of slices into which the tasks are split for assignment to workers
 * @param attempts the maximum number of attempts per task
 * @param submission a random id that is part of the path of this run's inputs. The id separates these inputs from any
 *     that an interrupted submission left behind
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Plan(int tasks, int pages, int attempts, String submission) {
    /** Returns the number of a page's first task. If {@code page == pages}, returns the total number of tasks. */
    int firstOf(int page) {
        return (int) ((long) page * tasks / pages);
    }
}
