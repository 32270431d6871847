package io.fluxkeeper.client.support;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fluxkeeper.core.znode.Json;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Preserves unknown fields when an application updates a stored JSON value. A field counts as unknown if it disappears
 * when the stored value is decoded and re-encoded. This test works with any codec, and distinguishes unknown fields
 * from fields that the update removed on purpose.
 */
public final class UnknownFields {
    private static final ObjectMapper EXACT = new ObjectMapper(Json.newFactory())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    /**
     * The maximum number of array elements that {@link #findStoredElement} examines, because it runs on the event loop.
     */
    private static final int SEARCH_MAX = 1_000;

    private final boolean dropsAliases;

    /**
     * @param dropsAliases whether to drop probable aliases: stored fields whose value reappears under another name
     *     after decoding and re-encoding
     */
    private UnknownFields(boolean dropsAliases) {
        this.dropsAliases = dropsAliases;
    }

    /**
     * Returns the encoded update with the unknown fields of the stored data.
     *
     * @param reencode decodes data and encodes it again; throws {@link IllegalArgumentException} if the data is invalid
     */
    public static byte[] preserve(byte @Nullable [] stored, byte[] update, UnaryOperator<byte[]> reencode) {
        if (stored == null) {
            return update;
        }
        byte[] before = reencode.apply(stored);
        for (boolean dropsAliases : List.of(false, true)) {
            byte[] merged = new UnknownFields(dropsAliases).merge(stored, before, update);
            if (merged != null && decodeToSameValue(merged, update, reencode)) {
                return merged;
            }
        }
        return update;
    }

    /** The values can differ if a preserved field is an alias of a declared field, because the alias would override the update. */
    private static boolean decodeToSameValue(byte[] merged, byte[] update, UnaryOperator<byte[]> reencode) {
        try {
            return Arrays.equals(reencode.apply(merged), reencode.apply(update));
        } catch (IllegalArgumentException conflicting) {
            return false;
        }
    }

    /**
     * Adds the unknown fields of {@code stored} to the updated value {@code after}, and returns the result. Returns
     * null if there is nothing to add or the data is not JSON.
     *
     * @param before the stored value, decoded and encoded again
     */
    private byte @Nullable [] merge(byte[] stored, byte[] before, byte[] after) {
        try {
            JsonNode changed = EXACT.readTree(after);
            JsonNode merged = merge(EXACT.readTree(stored), EXACT.readTree(before), changed);
            return merged.equals(changed) ? null : EXACT.writeValueAsBytes(merged);
        } catch (IOException notJson) {
            return null;
        }
    }

    private JsonNode merge(JsonNode stored, JsonNode before, JsonNode after) {
        if (stored.isNumber() && before.equals(after)) {
            return stored; // decoding may have rounded a number that the update did not change
        }
        if (stored.isObject() && before.isObject() && after.isObject()) {
            ObjectNode merged = EXACT.createObjectNode();
            stored.fieldNames().forEachRemaining(name -> {
                if (after.has(name) || !before.has(name) && !isAlias(name, stored, before)) {
                    merged.set(name, stored.get(name));
                }
            });
            after.fieldNames()
                    .forEachRemaining(
                            name -> merged.set(name, merge(stored.path(name), before.path(name), after.get(name))));
            return merged;
        }
        return stored.isArray() && before.isArray() && after.isArray() && stored.size() == before.size()
                ? mergeElements(stored, before, after)
                : after;
    }

    private boolean isAlias(String name, JsonNode stored, JsonNode before) {
        return dropsAliases
                && before.properties().stream()
                        .anyMatch(field ->
                                !stored.has(field.getKey()) && field.getValue().equals(stored.get(name)));
    }

    /**
     * Restores the unknown fields of an array's elements. An unchanged element keeps its unknown fields even if it has
     * moved. A changed element inherits the unknown fields of the old element at the same index, but only if the two
     * have at least one equal field.
     */
    private JsonNode mergeElements(JsonNode stored, JsonNode before, JsonNode after) {
        if (before.equals(after)) {
            return stored;
        }
        Map<JsonNode, Queue<Integer>> indexes = new HashMap<>();
        for (int i = 0; i < before.size(); i++) {
            indexes.computeIfAbsent(before.get(i), element -> new ArrayDeque<>())
                    .add(i);
        }
        List<@Nullable Integer> origins = new ArrayList<>();
        after.forEach(element ->
                origins.add(indexes.getOrDefault(element, new ArrayDeque<>()).poll()));
        Set<Integer> replaced = new HashSet<>();
        indexes.values().forEach(replaced::addAll);
        ArrayNode merged = EXACT.createArrayNode();
        for (int i = 0; i < after.size(); i++) {
            Integer origin = origins.get(i);
            if (origin == null && replaced.contains(i) && agree(before.get(i), after.get(i))) {
                origin = i;
            }
            JsonNode known = origin == null ? after.get(i) : before.get(origin);
            merged.add(origin == null ? known : merge(findStoredElement(stored, origin, known), known, after.get(i)));
        }
        return merged;
    }

    /**
     * Finds the element of the stored array that corresponds to the decoded element {@code known}. The element may not
     * be at {@code index}, because decoding into a {@code Set} can reorder the array.
     */
    private static JsonNode findStoredElement(JsonNode stored, int index, JsonNode known) {
        for (int i = 0; i < Math.min(stored.size(), SEARCH_MAX); i++) {
            JsonNode element = stored.get((index + i) % stored.size());
            if (known.properties().stream()
                    .allMatch(field -> field.getValue().isContainerNode()
                            || !element.has(field.getKey())
                            || field.getValue().equals(element.get(field.getKey())))) {
                return element;
            }
        }
        return stored.get(index);
    }

    private static boolean agree(JsonNode one, JsonNode other) {
        return one.properties().stream().anyMatch(field -> field.getValue().equals(other.get(field.getKey())));
    }
}
