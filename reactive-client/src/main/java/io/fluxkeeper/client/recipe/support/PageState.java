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
 * The status of the tasks in one page (a slice of a batch of {@code Tasks}). It is written when the run is over, but a stored run that has no queue yet can have outcomes and failures here too.
 *
 * @param done the tasks that have a result
 * @param failed the tasks that have used up their attempts, with the reason
 * @param failures the failure count per task
 * @param begun part of the stored format, and otherwise unused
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

    public PageState withoutFailed() {
        return new PageState(done, new TreeMap<>(), failures, begun);
    }
}
