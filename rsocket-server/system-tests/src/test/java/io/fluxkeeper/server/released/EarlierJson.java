package io.fluxkeeper.server.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Today's JSON as a program sees it that was written for an earlier version: it passes over fields it does not know, and in a
 * list of things with names over those whose name it does not know.
 */
public final class EarlierJson {
    private EarlierJson() {}

    /** The fields that there were and are no more, wherever they stood. */
    static List<String> gone(JsonNode actual, JsonNode earlier) {
        List<String> gone = new ArrayList<>();
        earlier.properties().forEach(field -> {
            JsonNode value = actual.get(field.getKey());
            if (value == null) {
                gone.add(field.getKey());
            } else {
                gone.addAll(gone(value, field.getValue()));
            }
        });
        return gone;
    }

    /** @param earlier what the earlier version wrote in that place */
    public static JsonNode seenIn(JsonNode actual, JsonNode earlier) {
        if (earlier.isObject() && actual.isObject()) {
            ObjectNode seen = JsonNodeFactory.instance.objectNode();
            earlier.properties().stream()
                    .filter(field -> actual.has(field.getKey()))
                    .forEach(field -> seen.set(field.getKey(), seenIn(actual.get(field.getKey()), field.getValue())));
            return seen;
        }
        if (earlier.isArray() && actual.isArray()) {
            List<JsonNode> known = known(actual, earlier);
            ArrayNode seen = JsonNodeFactory.instance.arrayNode();
            for (int i = 0; i < known.size(); i++) {
                seen.add(i < earlier.size() ? seenIn(known.get(i), earlier.get(i)) : known.get(i));
            }
            return seen;
        }
        return actual;
    }

    private static List<JsonNode> known(JsonNode actual, JsonNode earlier) {
        List<JsonNode> names = earlier.findValues("name");
        List<JsonNode> known = new ArrayList<>();
        for (JsonNode each : actual) {
            if (names.isEmpty() || !each.has("name") || names.contains(each.get("name"))) {
                known.add(each);
            }
        }
        return known;
    }
}
