package io.fluxkeeper.client.recipe.task;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The status of the tasks in one page (a slice of a batch of {@link Tasks}). Tasks that have not started are absent.
 * Must not be modified.
 *
 * @param done the tasks that have a result
 * @param failed the tasks that have used up their attempts, with the reason
 * @param failures the failure count per task
 * @param begun the number of unfinished starts per task; a start stays unfinished if the worker dies or loses the page
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record PageState(
        SortedSet<Integer> done,
        SortedMap<Integer, String> failed,
        Map<Integer, Integer> failures,
        Map<Integer, Integer> begun) {
    private static final int REASON_CHARACTERS_MAX = 500;

    static final PageState NEW = new PageState(new TreeSet<>(), new TreeMap<>(), Map.of(), Map.of());

    boolean isOver(int task) {
        return done.contains(task) || failed.containsKey(task);
    }

    int failures(int task) {
        return failures.getOrDefault(task, 0);
    }

    int begun(int task) {
        return begun.getOrDefault(task, 0);
    }

    PageState withBegun(int task) {
        Map<Integer, Integer> more = new TreeMap<>(begun);
        more.merge(task, 1, Integer::sum);
        return new PageState(done, failed, failures, more);
    }

    PageState withDone(int task) {
        SortedSet<Integer> more = new TreeSet<>(done);
        more.add(task);
        return new PageState(more, failed, without(failures, task), without(begun, task));
    }

    PageState withFailure(int task) {
        Map<Integer, Integer> more = new TreeMap<>(failures);
        more.merge(task, 1, Integer::sum);
        return new PageState(done, failed, more, without(begun, task));
    }

    PageState withPermanentFailure(int task, String why) {
        SortedMap<Integer, String> more = new TreeMap<>(failed);
        more.put(task, why.length() <= REASON_CHARACTERS_MAX ? why : why.substring(0, REASON_CHARACTERS_MAX) + "...");
        return new PageState(done, more, without(failures, task), without(begun, task));
    }

    private static Map<Integer, Integer> without(Map<Integer, Integer> counts, int task) {
        Map<Integer, Integer> less = new TreeMap<>(counts);
        less.remove(task);
        return less;
    }
}
