package io.fluxkeeper.client.inspect;

import io.fluxkeeper.client.inspect.Recipe.Kind;
import io.fluxkeeper.client.recipe.support.PageState;
import io.fluxkeeper.client.recipe.support.Plan;
import io.fluxkeeper.client.recipe.support.RunLayout;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ServerReply.Listed;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Reads the progress of a run of tasks, and the reasons why it may be stuck. */
final class RunReader {
    private static final String NO_WORKER = "no worker is running";

    private final Listings listings;
    private final QueueReader queues;
    private final int max;

    /** @param max how many workers to list */
    RunReader(Listings listings, int max) {
        this.listings = listings;
        this.queues = new QueueReader(listings, max);
        this.max = max;
    }

    /** Whether the page has the children of a submitted run. */
    static boolean mayBeRun(RunLayout run, Listed page) {
        return Stream.of(run.plan(), run.states(), run.results())
                .allMatch(part -> Listings.find(page, ZnodePath.of(part).name()) != null);
    }

    /** Empty if the znode has no readable plan. */
    Mono<Recipe> read(RunLayout run) {
        return listings.head(run.run(), null, Listings.PAGE_SIZE, true).flatMap(page -> {
            ListedChild stored = Listings.find(page, RunLayout.PLAN);
            Plan plan = stored == null ? null : planIn(run, stored.data());
            return plan == null ? Mono.empty() : read(run, plan, page);
        });
    }

    private static @Nullable Plan planIn(RunLayout run, byte @Nullable [] data) {
        try {
            Plan plan = Plan.JSON.read(data);
            // Any client can write the plan, so its id need not be a valid name.
            return plan != null
                            && plan.tasks() > 0
                            && run.run().equals(run.queue(plan).path().parent())
                    ? plan
                    : null;
        } catch (IllegalArgumentException notAPlan) {
            return null;
        }
    }

    private Mono<Recipe> read(RunLayout run, Plan plan, Listed page) {
        Long done = Listings.sizeOf(page, ZnodePath.of(run.results()));
        Recipe.Builder recipe = new Recipe.Builder(Kind.RUN, run.run())
                .count("tasks", (long) plan.tasks())
                .count("done", done);
        if (plan.queue() == null) {
            return beforeQueue(run, plan, done, recipe);
        }
        QueueLayout queue = run.queue(plan);
        boolean over = Listings.find(page, RunLayout.OVER) != null;
        return listings.head(queue.path(), null, Listings.PAGE_SIZE, false)
                .flatMap(directories -> {
                    Long workers = Listings.sizeOf(directories, queue.consumers());
                    // The summary of a finished run also counts a task as failed if its element was deleted.
                    Long failed = over && done != null
                            ? Long.valueOf(plan.tasks() - done)
                            : Listings.sizeOf(directories, queue.failed());
                    recipe.count("failed", failed)
                            .count("running", Listings.sizeOf(directories, queue.claims()))
                            .count("workers", workers);
                    if (!over && QueueReader.isZero(workers) && isUnfinished(plan, done, failed)) {
                        recipe.problem(NO_WORKER);
                    }
                    return queues.describe(queue, directories, recipe, RunReader::label);
                })
                .switchIfEmpty(Mono.fromSupplier(() ->
                        recipe.problem("its queue is missing or unreadable").build(List.of(), 0, max)));
    }

    /** Reads a run that no worker has moved to its queue. */
    private Mono<Recipe> beforeQueue(RunLayout run, Plan plan, @Nullable Long done, Recipe.Builder recipe) {
        return listings.firstChildren(ZnodePath.of(run.states()), Listings.PAGE_SIZE)
                .map(RunReader::failuresIn)
                .map(failed -> {
                    recipe.count("failed", (long) failed.size()).count("workers", 0L);
                    if (isUnfinished(plan, done, (long) failed.size())) {
                        recipe.problem(NO_WORKER);
                    }
                    failed.entrySet().stream()
                            .limit(QueueReader.EXAMPLES_MAX)
                            .forEach(task -> recipe.problem(
                                    "task " + task.getKey() + " has failed permanently: " + task.getValue()));
                    return recipe.build(List.of(), 0, max);
                });
    }

    private static SortedMap<Integer, String> failuresIn(List<ListedChild> states) {
        SortedMap<Integer, String> all = new TreeMap<>();
        for (ListedChild state : states) {
            try {
                all.putAll(Objects.requireNonNullElse(PageState.of(state.data()).failed(), Map.of()));
            } catch (IllegalArgumentException notAState) {
                // A znode that was added or edited manually records no failures.
            }
        }
        return all;
    }

    private static boolean isUnfinished(Plan plan, @Nullable Long done, @Nullable Long failed) {
        return done != null && failed != null && done + failed < plan.tasks();
    }

    private static String label(String element) {
        if (RunLayout.isTask(element)) {
            return "task " + RunLayout.taskOf(element);
        }
        return element.startsWith(RunLayout.LOADER) ? "loading the tasks" : "element " + element;
    }
}
