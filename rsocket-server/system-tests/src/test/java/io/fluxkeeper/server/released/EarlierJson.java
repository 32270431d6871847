package io.fluxkeeper.server.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Views current JSON as a program written for an earlier version would. Such a program ignores unknown fields, and list
 * elements with unknown names.
 */
public final class EarlierJson {
    private EarlierJson() {}

    /** Returns the fields, at any depth, that the earlier version had and this one lacks. */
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

    /** @param earlier the earlier version's JSON at the same position */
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
