package io.fluxkeeper.client.recipe.support;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.fluxkeeper.core.znode.Json;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The status of the tasks in one page (a slice of a batch of {@code Tasks}). While a run is on its pages, it is updated for each task. Once a run is on its queue, it is written only when the run is over.
 *
 * @param done the tasks that have a result
 * @param failed the tasks that have used up their attempts, with the reason
 * @param failures the failure count per task
 * @param begun the number of unfinished starts per task; a start stays unfinished if the worker dies or loses the page
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record PageState(
        SortedSet<Integer> done,
        SortedMap<Integer, String> failed,
        Map<Integer, Integer> failures,
        Map<Integer, Integer> begun) {
    private static final int REASON_CHARACTERS_MAX = 500;

    public static final PageState NEW = new PageState(new TreeSet<>(), new TreeMap<>(), Map.of(), Map.of());

    public static final Json<PageState> JSON = Json.of(PageState.class);

    public static PageState of(byte @Nullable [] data) {
        return Objects.requireNonNullElse(JSON.read(data), NEW);
    }

    public static String shortened(String reason) {
        return reason.length() <= REASON_CHARACTERS_MAX ? reason : reason.substring(0, REASON_CHARACTERS_MAX) + "...";
    }

    public boolean isOver(int task) {
        return done.contains(task) || failed.containsKey(task);
    }

    public int failuresOf(int task) {
        return failures.getOrDefault(task, 0);
    }

    public PageState withBegun(int task) {
        return new PageState(done, failed, failures, incremented(begun, task));
    }

    public PageState withDone(int task) {
        SortedSet<Integer> more = new TreeSet<>(done);
        more.add(task);
        return new PageState(more, failed, without(failures, task), without(begun, task));
    }

    public PageState withFailure(int task) {
        return new PageState(done, failed, incremented(failures, task), without(begun, task));
    }

    public PageState withPermanentFailure(int task, String reason) {
        SortedMap<Integer, String> more = new TreeMap<>(failed);
        more.put(task, shortened(reason));
        return new PageState(done, more, without(failures, task), without(begun, task));
    }

    private static Map<Integer, Integer> incremented(Map<Integer, Integer> counts, int task) {
        Map<Integer, Integer> more = new TreeMap<>(counts);
        more.merge(task, 1, Integer::sum);
        return more;
    }

    private static Map<Integer, Integer> without(Map<Integer, Integer> counts, int task) {
        Map<Integer, Integer> less = new TreeMap<>(counts);
        less.remove(task);
        return less;
    }

    public PageState withoutFailed() {
        return new PageState(done, new TreeMap<>(), failures, begun);
    }
}
