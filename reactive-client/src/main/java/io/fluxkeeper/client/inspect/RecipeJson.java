package io.fluxkeeper.client.inspect;

import io.fluxkeeper.core.SessionId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The JSON form of a recipe, which the command line and the admin port share. */
public final class RecipeJson {
    private RecipeJson() {}

    public static Map<String, @Nullable Object> of(Recipe recipe, SessionLocations locations) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("kind", recipe.kind().label());
        json.put("path", recipe.path().value());
        json.put("summary", recipe.summary());
        json.put("counts", recipe.counts());
        json.put("oldest", recipe.oldest());
        json.put("problems", recipe.problems());
        json.put(
                "participants",
                recipe.participants().stream().map(each -> of(each, locations)).toList());
        json.put("more", recipe.more());
        return json;
    }

    private static Map<String, @Nullable Object> of(Participant participant, SessionLocations locations) {
        boolean hasSession = !participant.owner().equals(SessionId.NONE);
        SessionLocations.Location location = locations.found().get(participant.owner());
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("state", participant.state().label());
        json.put("since", participant.since());
        json.put("name", participant.name());
        json.put("detail", participant.detail());
        json.put("session", hasSession ? participant.owner().toString() : null);
        json.put("connected", location != null || hasSession && locations.complete() ? location != null : null);
        json.put("address", location == null ? null : location.client().address());
        json.put("peer", location == null ? null : location.peer());
        return json;
    }
}
