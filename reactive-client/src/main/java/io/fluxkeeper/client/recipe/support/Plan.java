package io.fluxkeeper.client.recipe.support;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.fluxkeeper.core.znode.Json;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a run (one batch of {@code Tasks}).
 *
 * @param pages the number of slices in which the inputs and states are stored
 * @param attempts the maximum number of attempts per task
 * @param submission a random id in the path of the inputs, which separates them from those of an interrupted submission
 * @param queue null until the run is on its queue. It then has the id, and {@code submission} names no inputs any more,
 *     so that workers of older releases wait instead of running tasks a second time
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Plan(
        int tasks,
        int pages,
        int attempts,
        String submission,
        @Nullable String queue,
        @Nullable Long retryDelayMillis,
        @Nullable Long timeLimitMillis) {
    public static final Json<Plan> JSON = Json.of(Plan.class);

    /** Returns the number of a page's first task. If {@code page == pages}, returns the total number of tasks. */
    public int firstOf(int page) {
        return (int) ((long) page * tasks / pages);
    }

    public int pageOf(int task) {
        return (int) (((task + 1L) * pages - 1) / tasks);
    }

    public String id() {
        return queue == null ? submission : queue;
    }

    /** An older worker logs the new {@code submission} as part of a missing path. */
    public Plan onQueue() {
        return new Plan(
                tasks,
                pages,
                attempts,
                submission + "-now-needs-workers-of-0.5.0-or-later",
                submission,
                retryDelayMillis,
                timeLimitMillis);
    }
}
